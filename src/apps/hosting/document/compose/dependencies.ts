import { entryOf } from '../../index.ts';
import type { StartCondition } from '../../service/index.ts';
import { refuse } from './model/findings.ts';
import { checkKeys } from './model/keys.ts';
import { at, type Setting } from './model/setting.ts';
import { entriesOf, flagOf, invalid, itemsOf, textOf } from './model/values.ts';
import type { Draft } from './service/draft.ts';
import { addAlias } from './service/networkKeys.ts';
import { readKeys } from './service/resourceKeys.ts';
import { addMount } from './service/volumeKeys.ts';

const conditions: Readonly<Record<string, StartCondition['until']>> = {
  service_started: 'started',
  service_healthy: 'healthy',
  service_completed_successfully: 'completed',
};

export function hasNoReplicas(definition: Setting | undefined): boolean {
  return (at(definition, 'deploy', 'replicas') ?? at(definition, 'scale'))?.text === '0';
}

/** Reads the keys by which services refer to each other. */
export class Dependencies {
  readonly #drafts: readonly Draft[];
  readonly #states = new Map<Draft, 'reading' | 'done'>();

  constructor(drafts: readonly Draft[]) {
    this.#drafts = drafts;
  }

  read(draft: Draft): void {
    if (this.#states.has(draft)) return;

    const { findings, definition } = draft;
    const readers = {
      links: (list: Setting) => findings.each(itemsOf(list), (one) => this.#readLink(one, draft)),
      volumes_from: (list: Setting) => findings.each(itemsOf(list), (one) => this.#shareVolumes(one, draft)),
      depends_on: (group: Setting) => findings.each(entriesOf(group), (one) => this.#readCondition(one, draft)),
    };

    this.#states.set(draft, 'reading');
    readKeys(definition, readers, draft);
    this.#states.set(draft, 'done');
  }

  #find(name: string): Draft | undefined {
    return this.#drafts.find(({ definition }) => definition.key === name);
  }

  /** Returns the awaited service, after its own dependencies were read. */
  #waitFor(name: string, until: StartCondition['until'], setting: Setting, { container, model }: Draft): Draft {
    const other = this.#find(name);
    if (other === undefined)
      refuse(
        setting,
        at(model, 'services', name)
          ? `${name} is not enabled. Name its profile with --profile.`
          : `There is no service ${name}. Fix the name.`,
      );
    if (this.#states.get(other) === 'reading')
      refuse(setting, `${name} waits for this service too. Remove one of the dependencies.`);

    const service = other.service.name;
    container.waitsFor = [...(container.waitsFor ?? []).filter((one) => one.service !== service), { service, until }];

    this.read(other);
    return other;
  }

  #readCondition(entry: Setting, draft: Draft): void {
    checkKeys(entry, { honoured: 'condition required', ignored: 'restart' }, draft.findings);

    const isOptional = !flagOf(at(entry, 'required'), true) || hasNoReplicas(at(draft.model, 'services', entry.key));
    if (isOptional && this.#find(entry.key) === undefined) return;

    const condition = at(entry, 'condition');
    const until = condition
      ? (entryOf(conditions, textOf(condition)) ?? invalid(condition, `Use ${Object.keys(conditions).join(', ')}.`))
      : 'started';
    const other = this.#waitFor(entry.key, until, entry, draft);
    if (until === 'completed') other.container.mayComplete = true;
  }

  #readLink(link: Setting, draft: Draft): void {
    const [name = '', alias = name] = textOf(link).split(':');
    addAlias(this.#waitFor(name, 'started', link, draft), link, alias);
  }

  #shareVolumes(entry: Setting, draft: Draft): void {
    const [name = '', mode = 'rw'] = textOf(entry).split(':');
    if (mode !== 'ro' && mode !== 'rw') invalid(entry, 'Write SERVICE or SERVICE:ro, with a service of this project.');

    const other = this.#waitFor(name, 'started', entry, draft);
    const taken = [...draft.container.mounts, ...draft.binds].map(({ target }) => target);
    const volumes = other.container.mounts.filter((mount) => mount.kind === 'volume');
    if (volumes.length + other.binds.length === 0)
      refuse(entry, `${name} lists no volumes, and those of its image are not shared. List them there.`);

    for (const one of [...volumes, ...other.binds].filter(({ target }) => !taken.includes(target))) {
      const shared = { ...one, isReadOnly: one.isReadOnly || mode === 'ro' };
      if ('kind' in shared) addMount(draft, shared);
      else draft.binds.push(shared);
    }
  }
}
