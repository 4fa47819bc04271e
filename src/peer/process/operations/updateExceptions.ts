import { similarTo } from '../../../management/autopilot/document/index.ts';
import { entriesOfList, type GivenSettings } from '../../../management/autopilot/index.ts';

function exceptedApps({ updateExceptions }: GivenSettings): readonly string[] {
  return [...new Set(entriesOfList(updateExceptions).map((entry) => entry.split('=')[0]!))];
}

/** Returns the applications that a change of the policy adds to `updates.except`. */
export function addedExceptions(before: GivenSettings, after: GivenSettings): readonly string[] {
  const known = exceptedApps(before);

  return exceptedApps(after).filter((app) => !known.includes(app));
}

/** Returns the refusal of a name that resembles an application, which would be updated like all others. */
export function misspellingIn(
  added: readonly string[],
  settings: GivenSettings,
  existing: readonly string[],
): string | undefined {
  const excepted = exceptedApps(settings);
  const others = existing.filter((app) => !excepted.includes(app)).map((app) => [app, app] as const);

  for (const app of added.filter((one) => !existing.includes(one))) {
    const similar = similarTo(app, others);
    if (similar !== undefined)
      return `updates.except names ${app}, but there is no such application. Write ${similar}, or deploy ${app} first. Nothing was changed.`;
  }

  return undefined;
}

/** A policy may name an application before its first deployment. */
export function exceptionWarnings(added: readonly string[], existing: readonly string[]): readonly string[] {
  return added
    .filter((app) => !existing.includes(app))
    .map((app) => `Warning: updates.except names ${app}, but there is no such application.`);
}
