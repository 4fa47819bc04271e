import { execFile } from 'node:child_process';
import { closeSync, mkdirSync, openSync } from 'node:fs';
import { join } from 'node:path';
import { attempt } from '../../../../../foundation/base/index.ts';
import { LayerMounts } from '../layerMounts.ts';
import { toolMsMax } from '../limits.ts';
import { pathOf } from '../tools.ts';
import type { ImageConfig } from './manifest.ts';

/** An image that can start at once. Its files belong to the users of containers, and never change. */
export class UnpackedImage {
  /** The folders of its layers, the lowest first. */
  readonly layers: readonly string[];
  readonly config: ImageConfig;
  /** The descriptor of its root folder; undefined when the image is closed. */
  #root: number | undefined;

  private constructor(layers: readonly string[], config: ImageConfig, root: number) {
    this.layers = layers;
    this.config = config;
    this.#root = root;
  }

  static async open(layers: readonly string[], config: ImageConfig, scratch: string): Promise<UnpackedImage> {
    return new UnpackedImage(layers, config, await openRoot(layers, scratch));
  }

  /** The path at which this process, and no other, reads the files of all layers. Throws when the image is closed. */
  get rootfs(): string {
    if (this.#root === undefined) throw new Error('its image has been removed');

    return `/proc/self/fd/${this.#root}`;
  }

  close(): void {
    if (this.#root !== undefined) closeSync(this.#root);
    this.#root = undefined;
  }
}

/** A shell mounts the layers in a namespace that ends at once. The mount lasts as long as the descriptor (CONT-7). */
function openRoot(layers: readonly string[], scratch: string): Promise<number> {
  mkdirSync(join(scratch, 'files'));
  const script = [new LayerMounts(scratch, layers).readOnlyAt('files'), 'cd files', 'echo', 'read line'].join('\n');
  const words = ['--mount', '--propagation', 'slave', '/bin/sh', '-ec', script];

  return new Promise((resolve, reject) => {
    let root: number | undefined;
    const shell = execFile(pathOf('unshare'), words, { cwd: scratch, timeout: toolMsMax }, (error, _output, errors) => {
      if (root !== undefined) resolve(root);
      else reject(new Error(`its layers cannot be mounted: ${errors.trim() || error?.message}`));
    });

    shell.stdin?.on('error', () => undefined);
    shell.stdout?.once('data', () => {
      root = attempt(() => openSync(`/proc/${shell.pid}/cwd`, 'r'));
      shell.stdin?.end();
    });
  });
}
