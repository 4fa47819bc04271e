import { type Bytes, copyBytes, type Key, keyAfter, levelFor } from '../../../foundation/base/index.ts';
import type { Answer, Command, CommandOf, SimpleCommand } from '../../command/index.ts';
import { itemCodec, stagingKeyOf, validateKey } from '../../state/index.ts';
import { Preparation, type PreparationHost } from '../contention/preparation.ts';
import { ReservedKeys } from '../contention/reservedKeys.ts';
import { stagedCopy } from '../limits.ts';
import type { ReplyBody } from '../storePort.ts';
import type { TransactionsHost } from './fanOut.ts';

export type CopyRequest = CommandOf<'rename' | 'copy'>;
type Page = Answer & { readonly kind: 'stored' };

/** The collection as one attempt has found it. */
interface Source {
  readonly item: Bytes;
  readonly version: number;
}

const interrupted: ReplyBody = {
  kind: 'refused',
  blockedBy: 'locked',
  reason: 'the collection could not be copied to the cell of its new key in time. Nothing was changed: try again later',
};

/** False if a border separates the key from its staging key. Such a border is the key, a zero byte, and perhaps more. */
export function mayStage(host: TransactionsHost, to: Key): boolean {
  const spans = host.spans({ from: to, to: keyAfter(stagingKeyOf(to)) });
  return host.level >= levelFor.stagedCopies && (spans === undefined || spans.length === 1);
}

/**
 * Renames or copies a large collection into another cell. It reserves both keys, stages the rows page by page, and lets
 * one transaction adopt them (COL-9). Only each step has a timeout. `ask` of the host takes commands over several cells.
 */
export class StagedCopy {
  readonly #host: PreparationHost;
  readonly #request: CopyRequest;
  readonly #stagingKey: Key;
  readonly #done: (reply: ReplyBody) => void;
  #reserved: ReservedKeys | undefined;
  #attempts = 0;

  constructor(host: PreparationHost, request: CopyRequest, done: (reply: ReplyBody) => void) {
    this.#host = host;
    this.#request = request;
    this.#stagingKey = stagingKeyOf(request.to);
    this.#done = done;
  }

  begin(): void {
    const { key, to } = this.#request;
    const refused = validateKey(to, this.#host.level);
    if (refused !== undefined) return this.#answer(refused);
    if (++this.#attempts > stagedCopy.attemptsMax) return this.#end(interrupted);

    this.#reserved?.release();
    this.#reserved = new ReservedKeys(this.#host, this.#nextStep(), 'a large RENAME or COPY', stagedCopy.leaseMs);
    this.#reserved.reserve([key, to], () => this.#inspect());
  }

  get #mayReplace(): boolean {
    return this.#request.kind === 'copy' ? this.#request.replaces : !this.#request.whenAbsent;
  }

  #inspect(): void {
    const isRename = this.#request.kind === 'rename';
    const reads: Command[] = [this.#pageFrom(''), { kind: 'exists', keys: [this.#request.to] }];

    this.#nextStep().askAll(reads, ([first, target]) => {
      const page = first as Page;
      const item = page.item && itemCodec.decode(page.item);
      const isTaken = !this.#mayReplace && target?.kind === 'integer' && target.value !== 0;

      if (item === undefined) this.#answer(isRename ? { kind: 'missing' } : { kind: 'integer', value: 0 });
      else if (isTaken) this.#answer(isRename ? { kind: 'notDone' } : { kind: 'integer', value: 0 });
      else if (item.isPlain) this.#end(interrupted);
      else this.#stage({ item: copyBytes(item.row), version: item.version }, page, undefined);
    });
  }

  /** Writes a page and reads the next one. `stagedVersion`: that of the staging key after the page before. */
  #stage(source: Source, { rows, more }: Page, stagedVersion: number | undefined): void {
    const key = this.#stagingKey;
    const [ofSource, ofTarget] = this.#reserved!.renewals;
    const checks = stagedVersion === undefined ? [] : [{ key, version: stagedVersion }];
    const write: SimpleCommand = { kind: 'stageRows', key, rows, isFirst: stagedVersion === undefined };

    const commands: Command[] = [{ kind: 'transaction', checks, ranges: [], commands: [ofTarget!, write] }, ofSource!];
    if (more) commands.push(this.#pageFrom(keyAfter(rows.at(-1)!.name)));

    this.#nextStep().askAll(commands, ([staged, , next]) => {
      if (staged?.kind !== 'executed') return this.begin();
      if (next?.kind !== 'stored') return this.#commit(source, staged.version);

      const isUnchanged = next.item !== undefined && itemCodec.decode(next.item)?.version === source.version;
      if (isUnchanged) this.#stage(source, next, staged.version);
      else this.begin();
    });
  }

  #commit({ item, version }: Source, stagedVersion: number): void {
    const { kind, key, to } = this.#request;
    const checks = [
      { key, version },
      { key: this.#stagingKey, version: stagedVersion },
      ...(this.#mayReplace ? [] : [{ key: to, version: 0 }]),
    ];

    const commands: SimpleCommand[] = [
      ...this.#reserved!.renewals,
      { kind: 'adoptRows', key: this.#stagingKey, to, item },
    ];
    if (kind === 'rename') commands.push({ kind: 'delete', keys: [key] });

    this.#host.ask({ kind: 'transaction', checks, ranges: [], commands }, this.#stepEndMs, (reply) => {
      if (reply.kind !== 'done' || reply.answer.kind === 'error') this.#end(reply);
      else if (reply.answer.kind !== 'executed') this.begin();
      else
        this.#answer(kind === 'rename' ? { kind: 'ok', version: reply.answer.version } : { kind: 'integer', value: 1 });
    });
  }

  #pageFrom(from: Key): Command {
    const { key } = this.#request;
    return { kind: 'readStored', key, from, to: undefined, isDown: false, rowsMax: stagedCopy.pageRows };
  }

  get #stepEndMs(): number {
    return this.#host.nowMs + stagedCopy.stepMs;
  }

  #nextStep(): Preparation {
    return new Preparation(this.#host, this.#stepEndMs, (reply) => this.#end(reply === 'late' ? interrupted : reply));
  }

  #answer(answer: Answer): void {
    this.#end({ kind: 'done', answer });
  }

  #end(reply: ReplyBody): void {
    this.#reserved?.release();
    this.#done(reply);
  }
}
