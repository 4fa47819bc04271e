import type { Key, Result } from '../../../foundation/base/index.ts';
import { degreesAllowed } from '../../../store/cell/index.ts';
import type { AdminRequest } from '../../../store/command/index.ts';
import { keyOfText, textOfKey } from '../core/keyText.ts';
import { arrangeMsMax, mergeMsMax, splitMsMax } from '../core/limits.ts';
import type { Root } from '../core/root.ts';
import {
  adminReplyOf,
  jsonOr,
  keyParameter,
  type Operation,
  operation,
  optional,
  reply,
  required,
  textOrEmpty,
  usableKeys,
} from '../http/index.ts';
import { replicationFactorsIn, setDegree } from './replicationFactors.ts';

export const cellOperations: readonly Operation[] = [
  operation({
    route: 'POST /split',
    action: 'split a cell',
    role: 'operate',
    keys: 'key',
    input: { key: keyParameter('KEY', { mayBeEmpty: false }) },
    summary: 'Starts a cell at the key',
    async run({ root }, { key }) {
      const done = adminReplyOf(await root.bridge.call({ kind: 'border', at: key }, splitMsMax), 'split');
      return replyTo(done, `A cell begins at ${textOfKey(key)}`, `Cannot split the cell at ${textOfKey(key)}`);
    },
  }),
  operation({
    route: 'POST /merge',
    action: 'merge two cells',
    role: 'operate',
    keys: 'key',
    input: { key: keyParameter('KEY', { mayBeEmpty: false }) },
    summary: 'Merges the cell that starts at the key with the one before',
    async run({ root }, { key }) {
      const done = adminReplyOf(await root.bridge.call({ kind: 'merge', at: key }, mergeMsMax), 'been merged');
      const at = textOfKey(key);
      return replyTo(done, `The keys before and after ${at} are in one cell now`, `Cannot merge the cells at ${at}`);
    },
  }),
  operation({
    route: 'POST /move',
    action: 'move a member of a cell from {from} to {to}',
    role: 'operate',
    keys: 'key',
    input: { key: keyParameter('KEY'), from: required('PEER'), to: required('PEER') },
    summary: 'Replaces a member of the cell that holds the key',
    async run({ root }, { key, from, to }) {
      const done = await arrange(root, key, { kind: 'move', from, to });
      const text = `${to} is now a member of the cell with the key ${quoted(key)}, in place of ${from}`;
      return replyTo(done, text, `Cannot replace ${from} by ${to}`);
    },
  }),
  operation({
    route: 'POST /lead',
    action: 'make {peer} the leader of a cell',
    role: 'operate',
    keys: 'key',
    input: { key: keyParameter('KEY'), peer: required('PEER') },
    summary: 'Transfers the leadership of that cell to a member',
    async run({ root }, { key, peer }) {
      const done = await arrange(root, key, { kind: 'lead', peer });
      return replyTo(done, `${peer} leads the cell with the key ${quoted(key)}`, `Cannot make ${peer} the leader`);
    },
  }),
  operation({
    route: 'GET /replicas',
    role: 'read',
    input: { prefix: optional('PREFIX') },
    summary: 'JSON: the replication factors of all prefixes, or of one',
    async run({ root, loops }, { prefix: wanted }, context) {
      const isUsable = usableKeys(context);
      const prefixes = replicationFactorsIn((await root.state()).cells).filter(({ prefix }) => {
        // The same prefix can be written in several ways.
        const key = keyOfText(prefix);
        return (prefix === '' || isUsable(key)) && (wanted === undefined || key === keyOfText(wanted));
      });
      return Response.json({ usual: await loops.replicas(), prefixes });
    },
  }),
  operation({
    route: 'POST /replicas',
    action: 'set the replication factor of a prefix to {n}',
    role: 'operate',
    keys: 'prefix',
    input: { prefix: keyParameter('PREFIX'), n: textOrEmpty('N') },
    summary: 'Sets the replication factor of a prefix. 0 removes the setting',
    async run({ root }, { prefix, n }) {
      const replicas = Number(n);
      if (n === '' || ![0, ...degreesAllowed].includes(replicas)) {
        const usage = `POST /replicas?prefix=PREFIX&n=N with ${degreesAllowed.join(', ')}`;
        return reply(`Invalid n: ${n}. Use ${usage}, or 0 to remove the setting.`, 400);
      }

      const keys = prefix === '' ? 'all keys' : `keys with the prefix ${textOfKey(prefix)}`;
      const count = replicas === 1 ? 'one replica' : `${replicas} replicas`;
      const text = replicas === 0 ? `There is no setting for ${keys} now` : `The setting for ${keys} is ${count} now`;
      const done = await setDegree(root.bridge, prefix, replicas);
      return replyTo(
        done,
        `${text}. selfman status shows the progress`,
        `Not all cells for ${keys} have the setting yet`,
      );
    },
  }),
  operation({
    route: 'GET /recover',
    role: 'read',
    input: { cell: textOrEmpty('CELL') },
    summary: "JSON: the data that would be lost if the cell continued with this peer's replica alone",
    run: async ({ root }, { cell }) =>
      jsonOr(
        `Cannot recover cell ${cell}`,
        await root.request(root.lifecycle.rescue, { cell, consent: undefined }),
        400,
      ),
  }),
  operation({
    route: 'POST /recover',
    action: 'recover the cell {cell}',
    role: 'admin',
    input: { cell: textOrEmpty('CELL'), loss: optional('SENTENCE') },
    summary:
      '[Recovers the cell](../operate/recover.md#a-majority-is-lost-for-good) if `loss` is the sentence about that loss',
    async run({ root }, { cell, loss }) {
      const dataLoss = await root.request(root.lifecycle.rescue, { cell, consent: loss });
      if (!dataLoss.ok) return reply(`Cannot recover the cell: ${dataLoss.error}.`, 400);
      const { sentence } = dataLoss.value;
      if (loss !== sentence) return reply(`Confirm the loss with this sentence: "${sentence}".`, 400);
      return reply(`Cell ${cell} continues with the copy of this peer. Start other peers to replicate it again.`);
    },
  }),
];

/** Sends an admin request to the leader of the cell with this key. */
async function arrange({ bridge }: Root, at: Key, request: AdminRequest): Promise<Result<unknown, string>> {
  return adminReplyOf(await bridge.call({ kind: 'arrange', at, wish: request }, arrangeMsMax), 'done this');
}

function replyTo(result: Result<unknown, string>, done: string, problem: string): Response {
  return result.ok ? reply(`${done}.`) : reply(`${problem}: ${result.error}.`, 503);
}

function quoted(key: Key): string {
  const text = textOfKey(key);
  return /^".*"$/.test(text) ? text : `"${text}"`;
}
