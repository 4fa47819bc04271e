import { readFileSync } from 'node:fs';
import { homedir } from 'node:os';
import { join } from 'node:path';
import { attempt } from '../../../foundation/base/index.ts';

/** The peer's settings of npm, which builds get. */
export const npmSettingsPath = join(homedir(), '.npmrc');

/** Returns the ports of the registries and proxies in those settings. They may run on this machine. */
export function registryPorts(
  settings = attempt(() => readFileSync(npmSettingsPath, 'utf8')) ?? '',
): readonly number[] {
  const urls = [...settings.matchAll(/^\s*[^\s#;=]*(?:registry|proxy)\s*=\s*"?([^\s"]+)/gm)];

  return urls.map(([, text]) => Number(URL.parse(text!)?.port)).filter((port) => port > 0);
}
