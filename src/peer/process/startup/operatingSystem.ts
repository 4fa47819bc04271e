/** Why peers cannot run on an operating system; undefined if they can. `platform` is a value of `process.platform`. */
export function reasonAgainst(platform: string): string | undefined {
  if (platform !== 'win32') return undefined;
  return 'Peers do not run on Windows, which cannot sync folders to the disk. Start this one in WSL, with its folder on a WSL disk.';
}
