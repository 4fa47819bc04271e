import type { ZodType } from 'zod';
import type { ServiceKind, StoredService } from '../service/index.ts';
import type { AppDocument, Value } from './appDocument.ts';
import type { FieldValue } from './fieldValue.ts';
import type { PlanFiles } from './packageJson.ts';

/** A record while its fields are read. */
export type Open<T> = { -readonly [K in keyof T]: T[K] };

export type OpenService = Open<StoredService>;

/** The fields that services and jobs share. */
export type OpenPart = Pick<
  OpenService,
  'name' | 'uses' | 'environment' | 'secrets' | 'references' | 'memoryBytes' | 'container'
>;

/** The result of a reader: what to write instead of an invalid value; undefined if the value is valid. */
export type Advice = string | undefined;

/** A `selfman.yaml` while it is read. */
export interface Reading {
  readonly document: AppDocument;
  readonly files: PlanFiles;
  readonly services: readonly StoredService[];
  /** Undefined if the file does not say. */
  hasReferences: boolean | undefined;
  /** Checks that need to know all services. */
  readonly later: (() => void)[];
  onService(name: string, group: Value): void;
  onJob(name: string, group: Value): void;
}

/** The texts of a setting on the reference page. `default` and `help` are Markdown. */
export interface FieldHelp {
  readonly example: string;
  readonly default: string;
  readonly help: string;
}

/** One setting. `Target` is the part of the plan to which it writes. */
export interface FieldRow<Target> extends FieldHelp {
  /** Names that other tools use. They get a suggestion, and are not accepted. */
  readonly alsoCalled?: readonly string[];
  /** The fields that it stands for in a plan, each with the schema by which a peer checks it. */
  readonly stored: { readonly [K in keyof Target]?: ZodType<Target[K]> };
  readonly read: (value: Value, target: Target, reading: Reading) => Advice;
}

/** A setting of a service. One that `x-selfman` has too must be able to read a value of either format. */
export type ServiceRow = Omit<FieldRow<OpenService>, 'read'> & {
  /** The kinds on which it has an effect. On another kind it gives a warning, unless it is refused there. */
  readonly kinds: readonly ServiceKind[];
  /** Returns why it has no effect on a service of such a kind; undefined if it has one. */
  readonly reasonToIgnore?: (service: StoredService, all: readonly StoredService[]) => string | undefined;
} & (
    | { readonly isInCompose: true; readonly read: (value: FieldValue, service: OpenService) => Advice }
    | { readonly isInCompose?: never; readonly read: FieldRow<OpenService>['read'] }
  );

/** Rows by the names of their settings. */
export type FieldTable<Target> = Readonly<Record<string, FieldRow<Target>>>;
