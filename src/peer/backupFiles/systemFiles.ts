/* The records of a system in a repository, and the list of its other parts. */
import { appendFile, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import {
  type App,
  type DataRecord,
  dataSpecsOf,
  isDataSet,
  removalOf,
  type Stream,
  savedImagesOf,
  servedKindOf,
} from '../../apps/hosting/index.ts';
import { type BackupPart, type SystemRecord, storePart } from '../../management/backup/index.ts';
import { openRecords, type SystemEntry } from '../../management/backup/writer/index.ts';
import { isSavedRecord, nameOfRecord, systemRecords } from '../../store/records/index.ts';
import { type BeforeWrite, linesIn } from './fileLines.ts';

/** All that a recovery needs beside the records. */
export interface SavedSystem {
  readonly records: number;
  /** The other parts that the system had. */
  readonly parts: readonly BackupPart[];
  /** The databases and folders of removed applications and services. */
  readonly unused?: readonly BackupPart[];
  readonly runningApps: readonly string[];
  readonly streams: readonly Stream[];
  /** The key and the certificate of a system with TLS, as PEM. */
  readonly authority: string | undefined;
}

export interface SystemSecrets {
  readonly authority: string | undefined;
  /** Returns the JSON of a record with secrets that another system can seal. */
  exported(json: string): string;
}

const recordsName = 'records.jsonl';
const summaryName = 'system.json';

export async function writeSystemFiles(
  entry: SystemEntry,
  secrets: SystemSecrets,
  directory: string,
  beforeWrite: BeforeWrite,
): Promise<void> {
  const apps: App[] = [];
  const data: DataRecord[] = [];
  const streams: Stream[] = [];
  let records = 0;

  for await (const { name, value, expiresAtMs } of pinnedRecords(entry)) {
    const json = (): string => secrets.exported(value.toString());
    if (systemRecords.apps.matches(name)) apps.push(JSON.parse(json()));
    if (systemRecords.data.matches(name)) data.push(JSON.parse(json()));
    if (systemRecords.streams.matches(name)) streams.push(JSON.parse(json()));
    if (!isSavedRecord(name)) continue;

    const content = systemRecords.files.matches(name) ? { value64: value.toString('base64') } : { value: json() };
    const line = `${JSON.stringify({ name, ...content, expiresAtMs })}\n`;
    await beforeWrite(line.length);
    await appendFile(join(directory, recordsName), line);
    records++;
  }

  const runningApps = apps
    .filter((app) => !app.isStopped && app.expiresMs === undefined && removalOf(app) === undefined)
    .map(({ name }) => name);
  const parts = partsOf(apps, data, streams);
  const unused = setsIn(data).filter((set) => parts.every((part) => part.data !== set.data));
  const summary: SavedSystem = { records, parts, unused, runningApps, streams, authority: secrets.authority };
  await writeFile(join(directory, summaryName), JSON.stringify(summary, undefined, 2));
}

/** Returns the store, the databases and folders that applications use, and the videos with files. */
export function partsOf(apps: readonly App[], data: readonly DataRecord[], streams: readonly Stream[]): BackupPart[] {
  const used = new Set(
    apps
      .flatMap(dataSpecsOf)
      .filter(({ isTemporary }) => !isTemporary)
      .map(({ kind, name }) => `${kind} ${name}`),
  );
  const videos = streams.filter(({ source }) => source.kind === 'file');

  return [
    storePart,
    ...setsIn(data).filter(({ kind, name }) => used.has(`${kind} ${name}`)),
    ...videos.map(({ name, id }) => ({ kind: 'video', name, data: id }) as const),
    ...[...savedImagesOf(apps)].map(([data, name]) => ({ kind: 'image', name, data }) as const),
  ];
}

function setsIn(data: readonly DataRecord[]): BackupPart[] {
  return data.filter(isDataSet).map((set) => ({ kind: servedKindOf(set), name: set.name, data: set.id }));
}

/** Reads all files. Throws if a record is invalid or missing. */
export async function checkSystemFiles(directory: string): Promise<SavedSystem> {
  const summary: SavedSystem = JSON.parse(await readFile(join(directory, summaryName), 'utf8'));
  let records = 0;
  for await (const _record of readRecords(directory)) records++;

  if (records !== summary.records) throw new Error(`it has ${records} of ${summary.records} records`);
  return summary;
}

export async function* readRecords(directory: string): AsyncGenerator<SystemRecord> {
  for await (const line of linesIn(join(directory, recordsName))) {
    const { name, value, value64, expiresAtMs } = JSON.parse(line.toString());
    yield { name, value: value64 === undefined ? Buffer.from(value) : Buffer.from(value64, 'base64'), expiresAtMs };
  }
}

async function* pinnedRecords(
  entry: SystemEntry,
): AsyncGenerator<Omit<SystemRecord, 'value'> & { readonly value: Buffer }> {
  const opened = await openRecords(entry);
  if (typeof opened === 'string') throw new Error(opened);

  try {
    for await (const piece of opened.pieces)
      for (const { key, value, expiresAtMs } of piece.kind === 'rows' ? piece.rows : [])
        yield { name: nameOfRecord(key), value: Buffer.from(value), expiresAtMs };
  } finally {
    opened.close();
  }
}
