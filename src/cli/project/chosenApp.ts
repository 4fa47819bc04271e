import { existsSync, statSync } from 'node:fs';
import { join } from 'node:path';
import {
  composeFileNames,
  planOfDockerfile,
  planProblemsOf,
  textLengthMax,
  valuesSchema,
  withDomains,
} from '../../apps/hosting/document/index.ts';
import { shellWord } from '../../foundation/base/index.ts';
import { Exit } from '../core/exit.ts';
import { counted } from '../core/format.ts';
import {
  type AppFolder,
  appFileIn,
  appIn,
  type DeployedApp,
  hasOwnPlan,
  nameFrom,
  secretFilesIn,
} from './appFolder.ts';
import { domainOptionsIn, withOptions } from './appSetup.ts';
import { type ComposeFlags, type ComposeHost, composeAppIn } from './composeApp.ts';
import { prefersCompose } from './composePreference.ts';
import { commitIn } from './deployedFiles.ts';
import { checkEnvironment, inEnvironment } from './environment.ts';
import { productionFilePattern } from './environmentSecrets.ts';
import { LocalProject } from './localProject.ts';
import { packageAdviceFor } from './packageAdvice.ts';
import { withoutPrivateFiles } from './privateFiles.ts';
import { checkSiteGuess } from './siteGuess.ts';

export interface FormatFlags extends ComposeFlags {
  readonly compose?: boolean;
  readonly dockerfile?: boolean;
}

/** Reads the application in a folder, in the format that the options or its files choose. */
export async function chosenAppIn(folder: string, flags: FormatFlags, host: ComposeHost): Promise<DeployedApp> {
  checkEnvironment(flags);

  const found = await readChosenFormat(folder, flags, host);
  const app = withoutPrivateFiles(found.hasNames ? found : await inEnvironment(found, flags, host));
  checkAsPeer(app);

  return { ...app, file: { ...app.file, commit: commitIn(app.folder) } };
}

/** Exits if the schemas of a peer would refuse the application. */
function checkAsPeer({ source, file, values }: DeployedApp): void {
  const valueIssues = valuesSchema.safeParse(values).error?.issues ?? [];
  const problems = [
    ...planProblemsOf(file).map(({ text }) => `${source}: ${text}`),
    ...valueIssues.map(({ message }) => `${source}: Invalid value of a variable or a mounted file. ${message}.`),
  ];

  if (problems.length > 0)
    throw new Exit(2, [...problems, `${counted(problems.length, 'problem')}. Nothing was deployed.`].join('\n'));
}

async function readChosenFormat(folder: string, flags: FormatFlags, host: ComposeHost): Promise<DeployedApp> {
  if (!existsSync(folder)) throw new Exit(2, `There is no folder ${folder}.`);
  if (!statSync(folder).isDirectory()) throw new Exit(2, `${folder} is no folder. Name a Compose file with --file.`);

  if (flags.compose || flags.file || flags.profile || flags.envFile) return composeAppIn(folder, flags, host);
  if (flags.dockerfile) return dockerfileAppIn(folder, flags.name);

  const composeFile = composeFileNames.find((name) => existsSync(join(folder, name)));
  const hasDockerfile = existsSync(join(folder, 'Dockerfile'));
  const mayUseCompose = composeFile !== undefined && flags.compose !== false;
  if (mayUseCompose && !hasOwnPlan(folder)) return composeAppIn(folder, flags, host);
  if (hasDockerfile && !hasOwnPlan(folder)) return dockerfileAppIn(folder, flags.name);

  if (mayUseCompose && (await prefersCompose(folder, composeFile, flags, host))) {
    const app = await composeAppIn(folder, flags, host);
    const note = `${composeFile} is used, because it builds an image. To run the folder without containers, add --no-compose`;
    return { ...app, notes: [note, ...app.notes] };
  }

  const app = ownAppIn(folder, flags.name);
  await checkSiteGuess(app, { composeFile: mayUseCompose ? composeFile : undefined, hasDockerfile }, flags, host);

  const unused = [
    ...(mayUseCompose ? [`${composeFile} is not used. To deploy it instead, add --compose`] : []),
    ...(hasDockerfile && !hasBuild(app) ? ['Dockerfile is not used. To deploy it instead, add --dockerfile'] : []),
  ];
  return { ...app, notes: [...app.notes, ...unused] };
}

/** Adds the domains that are not in its file. It asks a peer, so it follows all checks that need none. */
export async function withNames(app: DeployedApp, flags: FormatFlags, host: ComposeHost): Promise<DeployedApp> {
  if (app.hasNames) return app;

  const options = domainOptionsIn(flags);
  const setup = withOptions(await host.setupOf(app.name), flags);
  if (setup.remembered === undefined) return app;

  const named = withDomains(app.file.services, { app: app.name, options, setup });
  if (!named.ok) throw new Exit(2, `${named.error}. Nothing was deployed.`);

  return { ...app, file: { ...app.file, ...named.value } };
}

function hasBuild({ file }: Pick<AppFolder, 'file'>): boolean {
  return file.services.some(({ container }) => container?.source.kind === 'build');
}

function contextOf(folder: string): LocalProject {
  const project = new LocalProject(folder);
  project.addContext('.', 'Dockerfile');

  return project;
}

function dockerfileAppIn(folder: string, name = nameFrom(folder)): DeployedApp {
  const project = contextOf(folder);
  const dockerfile = project.textAt('Dockerfile');
  if (dockerfile.length > textLengthMax)
    throw new Exit(2, `Dockerfile has more than ${textLengthMax} characters. Shorten it.`);

  const notes = [...secretFileNotes(folder, name, ''), ...project.notes];
  return {
    folder,
    name,
    file: planOfDockerfile(dockerfile),
    source: 'Dockerfile',
    files: project.files,
    values: {},
    notes,
  };
}

function ownAppIn(folder: string, givenName: string | undefined): DeployedApp {
  const found = appIn(folder, givenName);
  const { name, source, file, uncommitted } = found;
  const hasFile = appFileIn(folder).isThere;
  const context = hasBuild(found) ? contextOf(folder) : { files: [], notes: [] };

  const notes = [
    ...(uncommitted > 0 ? [`${counted(uncommitted, 'file')} ${uncommitted === 1 ? 'is' : 'are'} not committed`] : []),
    ...secretFileNotes(folder, name, hasFile ? `, and list their names under secrets in ${source}` : ''),
    ...found.deadLinks.map((link) => `${link} is left out: it is a link that leads nowhere`),
    ...packageAdviceFor(file, found.files),
    ...context.notes,
    ...found.warnings,
  ];

  const files = [...new Set([...found.files, ...context.files])];
  return { folder, name, source, file: hasFile ? file : { ...file, hasAllSecrets: true }, files, values: {}, notes };
}

function secretFileNotes(folder: string, name: string, furtherAdvice: string): readonly string[] {
  return secretFilesIn(folder)
    .filter((file) => productionFilePattern.test(file))
    .map(
      (file) =>
        `${file} stays here. To pass on its values: selfman secrets set ${name} --file ${shellWord(join(folder, file))}${furtherAdvice}`,
    );
}
