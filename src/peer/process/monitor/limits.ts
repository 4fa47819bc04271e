/** The two resolutions of the history: a day at 10 s, and 31 days at 5 min. */
export const fine = { name: '10s', stepMs: 10_000, slots: 8_640 } as const;
export const coarse = { name: '5min', stepMs: 300_000, slots: 8_928 } as const;
/** Maximum number of values of a metric in a report. Longer ranges get longer steps. */
export const pointsMax = 360;
/** How often the history of applications that are gone is removed. */
export const pruneEveryMs = 3_600_000;
/** How long a stop waits for a sample that is being written. */
export const sampleStopMsMax = 1_000;
/** A surge is a rate of at least this many times the usual one in the last samples. */
export const surgeFactor = 5;
export const surgeSamples = 180;
/** Lower rates per second are no surge: of commands, and of requests to an application on one peer. */
export const surgeCommandsMin = 500;
export const surgeRequestsMin = 50;
