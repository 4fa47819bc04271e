/** The intervals of an instance. Only the simulator shortens them. */
export interface Timing {
  /** An instance that does not renew its lease for this long loses its components. It renews three times as often. */
  readonly leaseMs: number;
  /** How often it reads the records. */
  readonly pollMs: number;
}
export const usualTiming: Timing = { leaseMs: 10_000, pollMs: 500 };
export const renewalsPerLease = 3;
export const callTimeoutMs = 5_000;

/** Loops and components that one instance may run, and the attributes of each. */
export const componentsMax = 256;
export const attributesMax = 16;
export const everyMsMin = 1_000;
export const durationMsMax = 86_400_000;
export const samplesMax = 1_000;
/** A measurement may take its period, or this long if that is more. */
export const measureMsMin = 10_000;

/** A pass that could not commit is repeated after this time, not after its period. */
export const retryMs = 1_000;

/** Decisions that are kept for each loop, and the figures that one names. */
export const decisionsKept = 32;
export const figuresMax = 8;
/** Characters of an output, and of a text for people. */
export const outputLengthMax = 128;
export const textLengthMax = 400;
/** The writes of one action: their number, their size together, and the length of a key. */
export const writesMax = 1_000;
export const writeBytesMax = 1024 * 1024;
export const keyBytesMax = 800;
/** The records that one read returns. It is above what the other limits allow. */
export const recordsMax = 10_000;
export const recordBytesMax = 8 * 1024 * 1024;

/** The JSON of a component's state, and the number of versions that it is stored for. */
export const stateBytesMax = 1024 * 1024;
export const formsMax = 4;
/** Pause before a component that has failed starts again. */
export const restartMs = 3_000;
/** A component counts as failing for this long after a fault. */
export const failingMs = 20_000;
/** How long a closing instance tries to save its components. */
export const closeMsMax = 5_000;
/** Lifetime of a query and of its responses, and the size of one response. */
export const inspectionMs = 10_000;
export const responseBytesMax = 512 * 1024;
/** Maximum number of nodes of the component graph in one response. */
export const nodesShownMax = 1_000;
/** The changes that one poll looks at. After more of them the next poll continues. */
export const polledChanges = { rowsMax: 1_024, bytesMax: 256 * 1024 };
