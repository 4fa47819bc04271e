import { chmodSync, realpathSync } from 'node:fs';
import { join } from 'node:path';
import type { Machine } from '../../machine/index.ts';
import { Bundle, stagedRoot } from './bundle.ts';
import { userIn } from './imageFiles.ts';
import { importArchive } from './images/imagePull.ts';
import { ImageStore } from './images/imageStore.ts';
import { supervise } from './images/imageWork.ts';
import { LayerStore } from './images/layerStore.ts';
import { UnpackedImage } from './images/unpackedImage.ts';
import { PrivateNetwork } from './network/privateNetwork.ts';
import { newContainerId, type Runc } from './runc.ts';
import { runtimeSpecOf } from './runtimeSpec.ts';
import { pathOf, runTool } from './tools.ts';

/** It is linked statically, so it is a whole image by itself. */
const program = 'catatonit';

/** Makes and unpacks an image of one program, in a store of its own in `folder`. The caller closes it. */
export async function makeProbeImage(machine: Machine, folder: string, signal: AbortSignal): Promise<UnpackedImage> {
  const store = new ImageStore(join(folder, 'images'));

  const digest = await store.withScratch(async (scratch) => {
    const file = realpathSync(pathOf(program));
    await runTool('tar', ['--create', '--file', join(scratch, 'archive'), `--transform=s,.*,${program},`, '-P', file]);
    chmodSync(join(scratch, 'archive'), 0o644);

    return importArchive({ machine, store, scratch, signal, say: () => undefined }, 'tarball', undefined);
  });

  const layers = await new LayerStore(machine, store).unpack(digest);
  return store.withScratch((scratch) => UnpackedImage.open(layers, {}, scratch));
}

/** Runs that image with the network and the limits of any container. Rejects with the reason. */
export async function runProbeContainer(
  { machine, runc }: { readonly machine: Machine; readonly runc: Runc },
  image: UnpackedImage,
  folder: string,
  signal: AbortSignal,
): Promise<void> {
  const id = newContainerId();
  const bundle = new Bundle(join(folder, 'container'), image);
  const network = new PrivateNetwork();

  try {
    await network.open();
    bundle.writeSpec(
      runtimeSpecOf({
        id,
        settings: { source: { kind: 'registry', reference: program }, mounts: [] },
        user: userIn(image.rootfs, '0:0'),
        mounts: bundle.mounts,
        memoryLimitBytes: undefined,
        rootfs: stagedRoot,
        hostname: program,
        words: [`/${program}`, '--version'],
        environment: {},
        workingFolder: '/',
      }),
    );

    const commands = bundle.commandsFor(machine, program, { release: folder, own: folder });
    const launch = { words: runc.wordsToRun(id, network.path, commands), uid: undefined, isJailed: true };
    let hasPrinted = false;
    await supervise({ scratch: folder, signal }, (print) =>
      machine.spawn(launch, { cwd: bundle.folder, env: runc.environment }, (chunk, isError) => {
        hasPrinted = true;
        print(chunk, isError);
      }),
    );
    if (!hasPrinted) throw new Error('runc has ended without starting the container');
  } finally {
    network.close();
    await runc.remove(id);
  }
}
