import { Exit } from '../core/exit.ts';

/** Splits `APP` or `APP.PART` at the first dot. A part may have more dots, as the instance `web.3` has. */
export function parseAppName(
  name: string,
  separatePart?: string,
): { readonly app: string; readonly part: string | undefined } {
  if (!name.includes('.')) return { app: name, part: separatePart };

  const [, app, part] = /^([^.]+)\.(.+)$/.exec(name) ?? [];
  if (app === undefined) throw invalidName(name);
  if (separatePart !== undefined)
    throw new Exit(2, `The service is named twice: ${name} and ${separatePart}. Use APP.SERVICE alone.`);

  return { app, part };
}

/** Splits `APP.SERVICE`, or takes the service from a separate argument. */
export function parseServiceName(
  name: string,
  separateService?: string,
): { readonly app: string; readonly service: string } {
  const { app, part: service = '' } = parseAppName(name, separateService);
  if (![app, service].every((word) => /^[\w-]+$/.test(word)))
    throw invalidName(separateService === undefined ? name : `${name}.${separateService}`);

  return { app, service };
}

function invalidName(name: string): Exit {
  return new Exit(2, `Invalid service: ${name}. Use APP.SERVICE, such as shop.web.`);
}
