import { migrationBetween } from '../../../../../foundation/component/index.ts';
import { formsMax } from '../../limits.ts';
import { lineageOf, versionsOf } from '../../savedState.ts';
import type { ValueEncoding } from '../callableHost.ts';
import { checkSize } from '../callError.ts';
import { formBytesMax, valueBytesMax } from '../limits.ts';
import type { CallableProgram } from '../program.ts';
import type { SavedState } from '../storedValues.ts';

/** Returns the newest form of a state for a release that knows these versions. */
export function formFor(saved: SavedState, versions: readonly string[]): SavedState['forms'][number] | undefined {
  return saved.forms.find(({ version }) => versions.includes(version));
}

/** Whether a release that upgrades from this one has written the state. */
export function isOfLaterVersion({ versions }: SavedState, { definition }: CallableProgram): boolean {
  return versions.indexOf(definition.version) > 0;
}

/** Returns the encoded state for this release. Throws if there is none, or if an upgrade throws. */
export function stateIn(saved: SavedState | undefined, program: CallableProgram, values: ValueEncoding): string {
  if (saved === undefined) return program.initial;

  const { definition } = program;
  const form = formFor(saved, versionsOf(definition));
  if (form?.version === definition.version) return form.state;

  const migrate = form && migrationBetween({ name: definition.name, version: form.version }, definition);
  if (form !== undefined && migrate !== undefined) return values.encode(migrate(values.decode(form.state)), 'state');

  const [written] = saved.versions;
  if (isOfLaterVersion(saved, program)) throw new Error(`version ${written} has no way down to ${definition.version}`);
  throw new Error(`no upgrade leads from version ${written} to ${definition.version}`);
}

/** Adds the forms for earlier versions to an encoded state. Throws if it is too large, or if a way down throws. */
export function savedStateOf(state: string, { definition }: CallableProgram, values: ValueEncoding): SavedState {
  const forms = [{ version: definition.version, state: checkSize(state, valueBytesMax, 'the state') }];

  for (const { upgrade } of lineageOf(definition).slice(0, formsMax - 1)) {
    if (upgrade?.down === undefined) break;

    const earlier = upgrade.down(values.decode(forms.at(-1)!.state));
    forms.push({ version: upgrade.from.version, state: values.encode(earlier, 'state') });
    checkSize(forms.map((form) => form.state).join(''), formBytesMax, 'the state with its earlier versions');
  }

  return { forms, versions: versionsOf(definition) };
}
