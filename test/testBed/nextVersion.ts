import { mkdtempSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { run } from '../e2e/processes.ts';
import { root } from './checkout.ts';
import { commandMsMax } from './terminal.ts';

export interface NextVersion {
  readonly version: string;
  readonly raisesLevel?: boolean;
  /** Code that runs before every command, and before the start of a peer. */
  readonly beforeCommand?: string;
  readonly beforeStart?: string;
  /** Code that runs in the process of the ingress. */
  readonly inRunner?: string;
  readonly dependencies?: Readonly<Record<string, string>>;
}

/** Packs the build of this checkout as another version into `parent`, and returns the path of the tarball. */
export async function packNext(parent: string, next: NextVersion): Promise<string> {
  const folder = mkdtempSync(join(parent, 'next-'));
  await run('cp', ['-r', join(root, 'bin'), join(root, 'dist'), folder], commandMsMax);

  const manifest = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8'));
  const dependencies = { ...manifest.dependencies, ...next.dependencies };
  writeFileSync(join(folder, 'package.json'), JSON.stringify({ ...manifest, version: next.version, dependencies }));

  const edit = (file: string, change: (code: string) => string): void =>
    writeFileSync(join(folder, 'dist', file), change(readFileSync(join(folder, 'dist', file), 'utf8')));

  // The bundler writes constants into the places that use them, so the next version starts without its bundles.
  edit('program/start.js', () => `${next.beforeStart ?? ''};\nexport * from '../cli/launch/start.js';`);
  edit('program/cli/commandLine.js', () => "export * from '../../cli/commandLine.js';");
  edit('cli/main.js', (code) => code.replace('\n', `\n${next.beforeCommand ?? ''};\n`));
  edit('apps/runner/main.js', (code) => `${next.inRunner ?? ''};\n${code}`);
  edit('management/httpApi/version.js', (code) => code.replace(manifest.version, next.version));
  if (next.raisesLevel) {
    edit('foundation/membership/peerVersions.js', (code) => code.replace('featureLevel = ', '$&1 + '));
    edit('foundation/world/real/dataFolder/folder.js', (code) => code.replace('folderFormat = ', '$&1 + '));
  }

  const path = join(parent, `selfman-${next.version}.tgz`);
  await run('tar', ['czf', path, '-C', folder, '--transform', 's,^,package/,', ...readdirSync(folder)], commandMsMax);
  await run('rm', ['-r', folder], commandMsMax);
  return path;
}
