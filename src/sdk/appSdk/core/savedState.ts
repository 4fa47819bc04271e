import { attempt, type Bytes, failure, type Result, success } from '../../../foundation/base/index.ts';
import {
  type AnyDefinition,
  type Packed,
  type Scheduler,
  System,
  unpackState,
} from '../../../foundation/component/index.ts';
import type { SimpleCommand } from '../../../store/command/index.ts';
import type { AppHost } from './appHost.ts';
import { formsMax, stateBytesMax } from './limits.ts';
import { textOfThrown } from './loopPass.ts';
import { jsonIn, putJson, stateKey } from './records.ts';

/** The stored state of a named component. */
interface SavedState {
  /** The state as its writer packed it, then as earlier versions take it: old code has no way down from new state. */
  readonly forms: readonly Packed<unknown>[];
  /** The writer's version and all that it upgrades from. */
  readonly versions: readonly string[];
}

/** A component as an instance runs it. */
export interface ComponentProgram {
  readonly definition: AnyDefinition;
  readonly init: unknown;
}

/** `isRollback`: the state is of a later version that has no way down, which is no fault of this one. */
export interface LoadProblem {
  readonly text: string;
  readonly isRollback: boolean;
}

export function schedulerOf(host: AppHost): Scheduler {
  return { nowMs: host.nowMs, wake: (run) => void host.after(0, run), after: (ms, run) => void host.after(ms, run) };
}

/** Returns a definition and all that it upgrades from, the newest first. */
export function lineageOf(definition: AnyDefinition | undefined): readonly AnyDefinition[] {
  return definition === undefined ? [] : [definition, ...lineageOf(definition.upgrade?.from)];
}

export function versionsOf(definition: AnyDefinition): readonly string[] {
  return lineageOf(definition).map(({ version }) => version);
}

/** Returns the write that saves a state, or why it cannot be saved. */
export function saveOf(
  name: string,
  definition: AnyDefinition,
  packed: Packed<unknown>,
): Result<SimpleCommand, string> {
  const bytes = attempt(() => putJson('', packed).value.length);
  if (bytes === undefined) return failure('its state is not JSON');
  if (bytes > stateBytesMax) return failure(`its state has ${bytes} bytes, and the limit is ${stateBytesMax}`);

  const lineage = lineageOf(definition);
  const forms = [packed];
  for (const { upgrade } of lineage.slice(0, formsMax - 1)) {
    // A copy, because `down` may change its input.
    const state = attempt(() => upgrade?.down?.(JSON.parse(JSON.stringify(forms.at(-1)!.state))));
    const isValid =
      state !== undefined && (attempt(() => putJson('', state).value.length) ?? Infinity) <= stateBytesMax;
    if (upgrade === undefined || !isValid) break;
    forms.push({ ...packed, definition: upgrade.from.name, version: upgrade.from.version, state });
  }

  return success(putJson(stateKey(name), { forms, versions: versionsOf(definition) } satisfies SavedState));
}

/** Creates the component in a system, with its saved state if there is one. It is not started. */
export function restore(
  system: System,
  name: string,
  { definition, init }: ComponentProgram,
  saved: Bytes | undefined,
) {
  const form = saved && formFor(definition, jsonIn(saved));
  if (form?.ok === false) return form;
  try {
    const handle = system.create(definition, init, { name });
    if (form !== undefined) unpackState(handle, form.value);
    return success(handle);
  } catch (thrown) {
    const what = form === undefined ? 'its setup' : `loading the state of version ${form.value.version}`;
    return failure<LoadProblem>({ text: `${what} failed: ${textOfThrown(thrown)}`, isRollback: false });
  }
}

/** Tries to load the saved state into a component that never starts. Returns why this release must not run. */
export function dryRun(host: AppHost, name: string, program: ComponentProgram, saved: Bytes): string | undefined {
  const restored = restore(new System({ scheduler: schedulerOf(host) }), name, program, saved);
  if (restored.ok) {
    restored.value.kill();
    return undefined;
  }
  return restored.error.isRollback ? undefined : restored.error.text;
}

function formFor(definition: AnyDefinition, value: unknown): Result<Packed<unknown>, LoadProblem> {
  const { forms, versions } = (value ?? {}) as Partial<SavedState>;
  if (!Array.isArray(forms) || !Array.isArray(versions) || forms.length === 0 || forms.includes(null))
    return failure({ text: 'its stored state is invalid', isRollback: false });

  const known = lineageOf(definition);
  const form = forms.find((one) =>
    known.some(({ name, version }) => name === one.definition && version === one.version),
  );
  if (form !== undefined) return success(form);

  const written = `${forms[0].definition} ${forms[0].version}`;
  const wanted = `${definition.name} ${definition.version}`;
  const isRollback = versions.includes(definition.version) && forms[0].definition === definition.name;
  const text = isRollback ? `${written} has no way down to ${wanted}` : `no upgrade leads from ${written} to ${wanted}`;
  return failure({ text, isRollback });
}
