/** Lines that a command prints only on a slow or busy machine. */
const noise = [
  /^Waiting for a peer that is busy or restarts\./,
  /^It is not known yet whether PostgreSQL is on /,
  /^Warning: The machine of peer \w is overloaded: /,
  /^Note: Peer \w is busy: /,
  // Repairs among the decisions that `why` lists.
  /^[\d-]+ [\d:]+ {2}(?!release )\w+ /,
];

/** The phases of a rollout or a drain. A command polls, so it can miss any of them. */
const phase =
  /^((one instance of )?v\d starts|v\d runs its release command\. .*|v\d gets some of the requests, beside v\d|v\d replaces v\d|Waiting: .*)$/;

const masks: readonly (readonly [RegExp, string])[] = [
  [/ +/g, ' '],
  [/\d{4}-\d\d-\d\d[T ][\d:.]+Z?/g, 'TIME'],
  [/\b([\da-f]{16}|[\da-f]{8})\b/g, 'ID'],
  [/\b[\d.]+ (B|[KMGT]iB)\b/g, 'SIZE'],
  [/\b[\d.]+ (ms|s|min)\b/g, 'DURATION'],
  // The changes after a backup of the store are uploaded some time later.
  [/(?<=^store ID SIZE )any time from TIME to TIME$/, 'TIME'],
  // A peer may have no files of a kind.
  [/ -(?=( (SIZE|-))*$)/g, ' SIZE'],
  [/\d+ %/g, 'SHARE'],
  [/^journal: \d+ valid records in \d+ files? (.*) \d+$/, 'journal: RECORDS $1 OFFSET'],
  [/\d+ whole \d+ \d+ \d+,/, 'EPOCH whole POSITIONS KEYS,'],
  [/:([678]40)\d\b/g, ':$1N'],
  [/\b[abc]\b/g, 'PEER'],
  [/\bweb\.\d+/g, 'INSTANCE'],
  [/\d+ (?=PEER 3 of 3)/, 'EPOCH '],
  [/\d+(?=, SIZE nothing)/, 'KEYS'],
  [/postgres \d+/, 'postgres MAJOR'],
  // Either standby can be the synchronous one.
  [/(PEER \((?:lag SIZE|following)\)) (PEER \(synchronous, .+?\))/, '$2 $1'],
];

export function withoutNoise(text: string): string {
  const lines = text.split('\n').filter((line) => !noise.some((pattern) => pattern.test(line)));
  return lines.join('\n');
}

/** Returns the text without the parts that differ between two runs. */
export function masked(text: string): string {
  // A deployment that fails between two reads of its state names its restore point after the failure.
  const ordered = text.replace(/^(v\d+ was taken back: .*\n)(Restore point .*\n)/m, '$2$1');
  const lines = ordered
    .split('\n')
    .filter((line) => !phase.test(line))
    .map((line) => masks.reduce((rest, [pattern, mask]) => rest.replace(pattern, mask), line));

  // The number of snapshots depends on timing.
  return lines.filter((line, i) => !/ TIME( \(SIZE\)\.)?$/.test(line) || line !== lines[i - 1]).join('\n');
}
