/** The ways into an application: commands beside and in its instances, and connections to its services. */
import type { Socket } from 'node:net';
import type { Context } from 'hono';
import { z } from 'zod';
import { canOpenTerminal, type Output, type TerminalSize } from '../../../apps/runner/index.ts';
import { attempt, failure, type Result, success } from '../../../foundation/base/index.ts';
import { terminalTypePattern } from '../../../management/httpApi/index.ts';
import { inputBytesMax, terminalInputBytesMax, terminalSideMax } from '../core/limits.ts';
import type { Tunnel } from '../hosting/index.ts';
import {
  checked,
  flag,
  isAdmin,
  lines,
  nameOf,
  type Operation,
  operation,
  optional,
  type Parameter,
  type PeerServices,
  reply,
  required,
  textOrEmpty,
  tunnelResponse,
} from '../http/index.ts';
import type { Client, InputOutcome } from '../runtime/index.ts';
import { codeChange } from './appOperations.ts';

interface ClientInput {
  readonly input: boolean;
  readonly size: TerminalSize | undefined;
  readonly term: string | undefined;
}

const portMax = 65_535;
const wordsSchema = z.array(z.string().refine((word) => !word.includes('\0')));

function wordsIn(json: string): readonly string[] | undefined {
  return wordsSchema.safeParse(attempt(() => JSON.parse(json))).data;
}

const wordList: Parameter<readonly string[]> = {
  placeholder: 'JSON',
  parse(text, name) {
    const words = wordsIn(text ?? '');
    return words?.length ? success(words) : failure(`Invalid ${name}. Use a JSON list of a program and its arguments.`);
  },
};

const terminalSize = checked<TerminalSize>('COLUMNSxROWS', (text) => {
  const [columns = 0, rows = 0] = /^(\d+)x(\d+)$/.exec(text)?.slice(1).map(Number) ?? [];
  return [columns, rows].every((side) => side >= 1 && side <= terminalSideMax) ? { columns, rows } : undefined;
});

const portNumber = checked('PORT', (text) => (/^[1-9]\d*$/.test(text) && +text <= portMax ? +text : undefined));
const ofClient = {
  input: flag,
  size: terminalSize,
  term: checked('TYPE', (text) => terminalTypePattern.exec(text)?.[0]),
};
const toService = { input: { service: required('NAME'), port: portNumber }, auditedInput: ['service', 'port'] };
/** The audit trail has the command to which these belong. */
const toCommand = { ...codeChange, isForwardable: true, isUnaudited: true, keepsStatus: true } as const;

export const instanceOperations: readonly Operation[] = [
  operation({
    ...codeChange,
    route: 'POST /apps/:name/run',
    action: 'run a command in [the service {service} of ]{name}',
    isForwardable: true,
    input: {
      command: textOrEmpty('COMMAND'),
      args: checked('JSON', wordsIn),
      service: optional('NAME'),
      files: flag,
      ...ofClient,
    },
    auditedInput: ['service'],
    summary:
      'Runs a command, with the kept folder of a service if this peer holds it. `args`, a list of words for the entry point of a container, takes the place of `command`. With `files` it runs beside the volumes of a container instead of in it. With `size` it gets a terminal. The response has lines of JSON (type `DeployLine`)',
    async run({ apps }, { command, args, service, files, ...client }, context) {
      if ((command === '') === (args === undefined)) return reply('Give either command or args.', 400);

      const name = nameOf(context);
      const request = { command, service, files, entryWords: args };
      const found = await apps.admin.commandFor(name, request);
      if (found.ok && found.value.privilege && !isAdmin(context)) return refuseOpen(name, found.value.privilege);

      return commandLines(context, client, async (given) => (found.ok ? apps.run(found.value, request, given) : found));
    },
  }),
  operation({
    ...codeChange,
    route: 'POST /apps/:name/exec',
    action: 'run a program in the instance {instance} of {name}[ as {user}]',
    isForwardable: true,
    keepsStatus: true,
    input: {
      instance: required('ID'),
      words: wordList,
      user: checked('USER[:GROUP]', (text) => /^[\w.-]{1,64}(:[\w.-]{1,64})?$/.exec(text)?.[0]),
      ...ofClient,
    },
    auditedInput: ['instance', 'user'],
    summary: 'Runs a program in an instance on this peer, without a shell. The response is that of `run`',
    run({ apps: { runner } }, { instance, words, user, ...client }, context) {
      const app = nameOf(context);
      const task = runner?.taskOf(app, instance);
      if (runner === undefined || task?.kind !== 'instance')
        return reply(`This peer has no instance ${instance} of ${app} that runs a program. Try again.`, 404);

      if (task.privilege && !isAdmin(context)) return refuseOpen(app, task.privilege);
      if (user !== undefined && task.container === undefined)
        return reply(`Only containers have several users, and ${task.service} is none.`, 400);

      return commandLines(context, client, (given) => runner.exec({ app, instance, words, user }, given));
    },
  }),
  operation({
    ...toCommand,
    route: 'POST /apps/:name/input',
    input: { id: textOrEmpty('ID') },
    bodyBytesMax: inputBytesMax,
    summary:
      'Sends the body to a command that was run with `input`. An empty body ends the input. 204 when the command has read it, 404 if the command has ended, 429 while four earlier bodies are unread',
    async run({ apps }, { id }, context) {
      const bytes = new Uint8Array(await context.req.arrayBuffer());
      return replyToInput(await apps.runner?.commandOf(nameOf(context), id)?.read(bytes));
    },
  }),
  operation({
    ...toCommand,
    route: 'POST /apps/:name/terminal',
    input: { id: textOrEmpty('ID'), size: terminalSize },
    summary:
      'Keeps a command with a terminal running for 30 s more, and sets its size. 204, or 404 if the command has ended',
    run({ apps }, { id, size }, context) {
      const command = apps.runner?.commandOf(nameOf(context), id);
      command?.onTerminal(size);
      return emptyIf(command !== undefined);
    },
  }),
  operation({
    ...codeChange,
    ...toService,
    route: 'POST /apps/:name/proxy',
    action: 'see the login of the service {service} of {name}',
    keepsStatus: true,
    summary: 'JSON: the protocol of a service, and the login of a database (type `TunnelReport`)',
    run: (peer, input, context) => withTunnel(peer, input, context, ({ report }) => Response.json(report)),
  }),
  operation({
    ...codeChange,
    ...toService,
    route: 'POST /apps/:name/connect',
    action: 'connect to [port {port} of ]the service {service} of {name}',
    auditKind: 'connection',
    keepsStatus: true,
    summary:
      'A TCP connection to a service on any peer. The chunks of the body go to it, and the response has its bytes meanwhile',
    run: (peer, input, context) =>
      withTunnel(peer, input, context, async (tunnel) => {
        let link: Socket | undefined;
        const clause = 'a connection of selfman proxy was open';
        const session = await peer.apps.sessions.open(nameOf(context), clause, () => link?.destroy());
        if (!session.ok) return reply(`Cannot connect: ${session.error}.`, 409);

        link = tunnel.connect().once('close', session.value);
        return tunnelResponse(context, link);
      }),
  }),
];

function refuseOpen(name: string, privilege: string): Response {
  return reply(`Only an administrator may run commands of ${name}: it has ${privilege}.`, 403);
}

function replyToInput(outcome: InputOutcome | undefined): Response {
  if (outcome === 'busy') return reply('The command has not read its earlier input. Send this again later.', 429);
  if (outcome === 'too much')
    return reply(`A terminal takes at most ${terminalInputBytesMax / 2 ** 20} MiB. Use -T for more.`, 413);

  return emptyIf(outcome === 'read');
}

function emptyIf(isRunning: boolean): Response {
  return isRunning ? new Response(null, { status: 204 }) : reply('The command has ended.', 404);
}

function commandLines(
  context: Context,
  { input: hasInput, size, term = 'xterm' }: ClientInput,
  run: (client: Client) => Promise<Result<number, string>>,
): Response {
  const terminal = size && hasInput && canOpenTerminal() ? { ...size, type: term } : undefined;

  return lines(context, async (say, left) => {
    const print = (output: Output): Promise<void> => say({ kind: 'output', ...output });
    const begun = (id: string): void => void say({ kind: 'begun', id, ...(terminal && { hasTerminal: true }) });

    const done = await run({ print, left, terminal, ...(hasInput && { begun }) });
    await say(done.ok ? { kind: 'exit', code: done.value } : { kind: 'error', error: done.error });
  });
}

async function withTunnel(
  { apps }: PeerServices,
  { service, port }: { readonly service: string; readonly port: number | undefined },
  context: Context,
  respond: (tunnel: Tunnel) => Response | Promise<Response>,
): Promise<Response> {
  const tunnel = await apps.tunnels.open({ app: nameOf(context), service, port }, context.req.raw.signal);

  return tunnel.ok ? respond(tunnel.value) : reply(`Cannot connect: ${tunnel.error}.`, 409);
}
