import { entryOf, memoryOf, releaseOf } from '../app.ts';
import type { AppPlacements, Placement } from '../instance.ts';
import { memoryBytesDefault } from '../limits.ts';
import type { PlacedApp } from '../order.ts';
import { runsCode, type StoredService } from '../service/index.ts';
import { unmeasuredBytes } from './limits.ts';

/** The memory of one instance, in bytes. */
export interface MemoryNeed {
  /** Its measured or estimated use. */
  readonly expectedBytes: number;
  /** Its maximum use. */
  readonly limitBytes: number;
  /** Its file has set that limit, which then also reserves the memory. */
  readonly isDeclared: boolean;
}

export const noNeed: MemoryNeed = { expectedBytes: 0, limitBytes: 0, isDeclared: false };

/** A service without an instance needs only what it takes at its start, so that an old peak cannot keep it down. */
export function needOf(owner: PlacedApp, service: StoredService): MemoryNeed {
  const isRunning = owner.placed.instances.some((one) => serviceOfPlacement(owner, one) === service);

  return isRunning ? needBy(owner.placed.usedBytes, owner, service) : startNeedOf(owner, service);
}

export function startNeedOf(owner: PlacedApp, service: StoredService): MemoryNeed {
  return needBy(owner.placed.startBytes, owner, service);
}

function needBy(remembered: AppPlacements['usedBytes'], { app }: PlacedApp, service: StoredService): MemoryNeed {
  const limitBytes = memoryOf(app, service);
  const isDeclared = service.memoryBytes !== memoryBytesDefault;
  const guessedBytes = runsCode(service) ? Math.min(limitBytes, unmeasuredBytes) : 0;
  const bytes = entryOf(remembered ?? {}, service.name) ?? guessedBytes;

  return { expectedBytes: isDeclared ? Math.min(bytes, limitBytes) : bytes, limitBytes, isDeclared };
}

export function serviceOfPlacement({ app }: PlacedApp, { release, service }: Placement): StoredService | undefined {
  return releaseOf(app, release)?.services.find(({ name }) => name === service);
}

/** Returns the memory that a new instance takes from a machine. */
export function claimedBytes({ expectedBytes, limitBytes, isDeclared }: MemoryNeed): number {
  return isDeclared ? Math.max(expectedBytes, limitBytes) : expectedBytes;
}

export function sumOfNeeds(needs: readonly MemoryNeed[]): MemoryNeed {
  const sum = (bytesOf: (need: MemoryNeed) => number): number => needs.reduce((all, one) => all + bytesOf(one), 0);

  return {
    expectedBytes: sum(({ expectedBytes }) => expectedBytes),
    limitBytes: sum(({ limitBytes }) => limitBytes),
    isDeclared: needs.some(({ isDeclared }) => isDeclared),
  };
}
