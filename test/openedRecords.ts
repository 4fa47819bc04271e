import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { orThrow } from '../src/foundation/base/index.ts';
import { System } from '../src/foundation/component/index.ts';
import { openPlatform } from '../src/foundation/world/real/index.ts';
import { machineRoot, type Root } from '../src/peer/process/core/root.ts';
import { Figures } from '../src/redis/gateway/index.ts';
import { checkpointBytes, memberDeadMs, usualReplicas } from '../src/store/cell/index.ts';
import { EventualFigures } from '../src/store/router/index.ts';

/** A peer alone in a temporary folder, with the records of its system. Call `close` after the test. */
export async function openedRecords(): Promise<Root & { readonly close: () => Promise<void> }> {
  const data = mkdtempSync(join(tmpdir(), 'selfman-records-'));
  const platform = orThrow(
    await openPlatform({ data, name: 'a', listen: '127.0.0.1:0', log: { note: () => undefined } }),
  );
  const root = await new Promise<Root>((resolve) => {
    const made = machineRoot(new System({ scheduler: platform.scheduler }), {
      platform,
      figures: new Figures(),
      clientsMax: 100,
      eventual: new EventualFigures(),
      policy: { replicas: usualReplicas, reads: 'lease', memberDeadMs, checkpointBytes },
      loopOptions: {},
      contacts: [],
      beginsTogether: false,
      isNew: true,
      holds: true,
      http: '',
      zone: '',
      host: '',
      joined: () => undefined,
      ready: () => resolve(made),
      startupStatus: () => undefined,
      endReason: () => undefined,
    });
  });
  const close = async (): Promise<void> => {
    root.stop();
    await platform.close();
    rmSync(data, { recursive: true });
  };
  return { ...root, close };
}
