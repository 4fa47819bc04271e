import { posix } from 'node:path';
import { composeDepthMax, composeFilesMax } from '../../limits.ts';
import type { ProjectFolder } from '../projectFolder.ts';
import { readEnvFile } from './envFile.ts';
import { type Findings, refuse } from './findings.ts';
import { checkKeys } from './keys.ts';
import { fileOf, hidePrivateFiles, isMissing, locationOf, privateFileOf } from './localFiles.ts';
import { interpolated, withLongForms } from './longForms.ts';
import { merged, withoutTags } from './merging.ts';
import { at, groupAt, membersOf, type Setting } from './setting.ts';
import { entriesOf, invalid, itemsOf, textOf } from './values.ts';
import type { Variables } from './variables.ts';
import { parseYamlFile } from './yamlFile.ts';

/** Joins Compose files, and those that they include or extend, into one tree. */
export class ModelLoader {
  /** The variables of the services from included projects, by their names. */
  readonly includedVariables = new Map<string, Variables>();
  readonly #project: ProjectFolder;
  readonly #findings: Findings;
  #fileCount = 0;

  constructor(project: ProjectFolder, findings: Findings) {
    this.#project = project;
    this.#findings = findings;
  }

  /** `files`: settings with paths. Relative paths in all of them start at `folder`. */
  load(files: readonly Setting[], folder: string, variables: Variables): Setting {
    let model: Setting | undefined;

    for (const document of files.flatMap((file) => this.#read(file, folder, variables))) {
      hidePrivateFiles(document, this.#project);

      const included = itemsOf(at(document, 'include')).map((one) => this.#include(one, variables));
      const whole = [...included, document].reduce((base, next) => merged(base, next));
      const services = entriesOf(at(whole, 'services'));
      const extended = this.#findings.each(services, (one) => this.#extend(one, whole, variables, 0));

      model = withoutTags(merged(model, withServices(whole, extended)));
    }

    return model ?? refuse(files[0]!, 'The file is empty. Add services.');
  }

  #read(file: Setting, folder: string, variables: Variables): readonly Setting[] {
    if (++this.#fileCount > composeFilesMax)
      refuse(file, `The project reads more than ${composeFilesMax} files. Check include and extends for a cycle.`);

    const { path, text } = fileOf(file, this.#project);
    return parseYamlFile(path, text, folder)
      .map((document) => interpolated(document, variables))
      .map((document) => withServices(document, entriesOf(at(document, 'services')).map(withLongForms)));
  }

  #folderOf(file: Setting): string {
    return posix.dirname(locationOf(file, this.#project).path);
  }

  #include(entry: Setting, outer: Variables): Setting {
    if (entry.entries) checkKeys(entry, { honoured: 'path project_directory env_file' }, this.#findings);

    const files = itemsOf(at(entry, 'path') ?? entry);
    const first = files[0] ?? invalid(entry, 'Name a file.');
    const directory = at(entry, 'project_directory');
    const folder = directory ? locationOf(directory, this.#project).path : this.#folderOf(first);

    const usual = { ...first, folder, text: '.env' };
    const envFiles = at(entry, 'env_file') ?? (isMissing(usual, this.#project) ? undefined : usual);
    const values = new Map<string, string>();
    for (const file of itemsOf(envFiles)) readEnvFile(privateFileOf(file, this.#project), values, outer);

    const variables = outer.with(values, itemsOf(envFiles).map(textOf).join(' or '));
    const model = this.load(files, folder, variables);
    for (const { key } of membersOf(at(model, 'services')))
      if (!this.includedVariables.has(key)) this.includedVariables.set(key, variables);

    return without(model, 'name');
  }

  #extend(service: Setting, document: Setting, variables: Variables, depth: number): Setting {
    const link = at(service, 'extends');
    if (link === undefined) return service;
    if (depth > composeDepthMax) refuse(link, 'The services extend each other in a cycle. Remove one extends.');
    if (link.entries) checkKeys(link, { honoured: 'service file' }, this.#findings);

    const name = textOf(at(link, 'service') ?? link);
    const file = at(link, 'file');
    const [home] = file ? this.#read(file, this.#folderOf(file), variables) : [document];
    const base = at(home, 'services', name) ?? refuse(link, `There is no service ${name} to extend. Fix the name.`);

    const inherited = withoutTags(this.#extend(base, home!, variables, depth + 1));
    return merged(inherited, without(service, 'extends'), `/services/${name}`);
  }
}

function withServices(document: Setting, services: readonly Setting[]): Setting {
  return groupAt(
    document,
    entriesOf(document).map((one) => (one.key === 'services' ? groupAt(one, services) : one)),
  );
}

function without(group: Setting, key: string): Setting {
  return groupAt(
    group,
    membersOf(group).filter((one) => one.key !== key),
  );
}
