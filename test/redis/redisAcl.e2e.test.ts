import { type ChildProcess, spawn } from 'node:child_process';
import { connect, type Socket } from 'node:net';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { type RedisReply, ReplyReader, stringIn } from '../../src/redis/resp/index.ts';
import { freePort, until } from '../fixtures/peers/processes.ts';
import { SecuredPeers } from '../fixtures/peers/securedPeers.ts';

const peers = new SecuredPeers();
let server: ChildProcess;
let theirs: number;

/** Redis 7.0, which Debian has, says some things in other words than 7.2, whose texts the peers have. */
const renamed: readonly (readonly [RegExp, string])[] = [
  [/NOPERM this user has no permissions to run/, 'NOPERM User app has no permissions to run'],
  [
    /NOPERM this user has no permissions to access one of the keys used as arguments/,
    'NOPERM No permissions to access a key',
  ],
  [/This user has no permissions to run/, 'User app has no permissions to run'],
  [/This user has no permissions to access the/, 'User app has no permissions to access the'],
];

beforeAll(async () => {
  theirs = await freePort();
  const words = ['--port', String(theirs), '--save', '', '--appendonly', 'no'];
  server = spawn('redis-server', words, { stdio: 'ignore' });
  await peers.begin('a', 'start', '--secure', '--name', 'a', '--data', 'a', '--new', ...peers.at(1));
  const printed = await peers.selfman('a', 'user', 'add', 'root', '--role', 'admin');
  const password = /root:([^@]+)@/.exec(printed)![1]!;
  await until('Redis itself', async () => {
    const clients = new Clients(theirs);
    const made = await clients.say('any', `ACL SETUSER root on >${password} ~* &* +@all`);
    if (made !== 'closed') await clients.say('any', 'ACL SETUSER default reset');
    clients.end();
    return made === 'closed' ? undefined : true;
  });
  rootPassword = password;
});
afterAll(async () => {
  server?.kill();
  await peers.stop();
});

let rootPassword = '';

/** Clients of one server by name: each line says which one sends it. */
class Clients {
  readonly #port: number;
  readonly #sockets = new Map<string, Socket>();

  constructor(port: number) {
    this.#port = port;
  }

  /** The reply to a line, as it is spelled in the protocol. */
  async say(name: string, line: string): Promise<string> {
    const socket = this.#sockets.get(name) ?? connect({ host: '127.0.0.1', port: this.#port });
    this.#sockets.set(name, socket);
    const reader = new ReplyReader();
    const reply = await new Promise<RedisReply | undefined>((resolve) => {
      const take = (chunk: Buffer): void => {
        reader.add(chunk);
        const one = reader.take();
        if (one !== undefined) resolve(one);
      };
      socket
        .on('data', take)
        .on('close', () => resolve(undefined))
        .on('error', () => resolve(undefined));
      socket.write(`${line}\r\n`);
    });
    socket.removeAllListeners('data').removeAllListeners('close');
    return renamed.reduce((text, [from, to]) => text.replace(from, to), spelled(reply));
  }

  end(): void {
    for (const socket of this.#sockets.values()) socket.destroy();
  }
}

function spelled(reply: RedisReply | undefined): string {
  if (reply === undefined) return 'closed';
  // Redis promises no order of commands in a category.
  if (reply.kind === 'list' && reply.items.every(({ kind }) => kind === 'bulk'))
    return `[${reply.items.map(spelled).sort().join(', ')}]`;
  if (reply.kind === 'list') return `[${reply.items.map(spelled).join(', ')}]`;
  if (reply.kind === 'bulk') return JSON.stringify(stringIn(reply));
  return 'text' in reply ? `${reply.kind} ${reply.text}` : reply.kind;
}

const scripts: Readonly<Record<string, string>> = {
  logins: `
    new PING
    new GET k
    new AUTH
    new AUTH wrong
    new AUTH app wrong
    new AUTH a b c
    new HELLO 2
    new HELLO 2 AUTH app wrong
    new HELLO 2 SETNAME x
    new HELLO 9
    new MULTI
    root ACL SETUSER app on >one >two ~app:* +@read +@write -del +client|setname
    new AUTH app one
    new ACL WHOAMI
    new PING
    new GET app:1
    new AUTH app wrong
    new GET app:1
    new AUTH app two
    root ACL SETUSER app <one
    root ACL SETUSER app <one
    root ACL SETUSER app resetpass
    new GET app:1
    other AUTH app two
    root ACL SETUSER app nopass
    other AUTH app anything
    other GET app:1
    root ACL SETUSER app off
    third AUTH app anything
  `,
  rights: `
    root ACL SETUSER app reset on nopass ~app:* ~shared +@read +@write +@transaction -del +client|setname -@dangerous
    app AUTH app x
    app SET app:1 v
    app GET app:1
    app GET other
    app SET other v
    app MGET app:1 other
    app MSET app:1 a other b
    app DEL app:1
    app UNLINK app:1
    app RENAME app:1 other
    app COPY app:1 other
    app FLUSHALL
    app KEYS *
    app CONFIG GET save
    app CLIENT LIST
    app CLIENT SETNAME me
    app CLIENT GETNAME
    app ACL LIST
    app SUNIONSTORE other app:1
    app ZUNION 2 app:1 other
    app SINTERCARD 2 app:1 other
    app LMPOP 1 other LEFT
    app LPUSH shared a
    app LLEN shared
    app WATCH other
    app MULTI
    app GET app:1
    app GET other
    app EXEC
    root ACL SETUSER app -get
    app GET app:1
    root ACL SETUSER app +get allkeys
    app GET other
    root ACL SETUSER app resetkeys
    app GET other
    app PING
    app INFO
  `,
  rules: `
    root ACL SETUSER x
    root ACL GETUSER x
    root ACL GETUSER nobody
    root ACL SETUSER x foo
    root ACL SETUSER x +foo
    root ACL SETUSER x +@foo
    root ACL SETUSER x -@foo
    root ACL SETUSER x >a <b
    root ACL SETUSER x #abc
    root ACL SETUSER x !abc
    root ACL SETUSER x on >a ~a* ~b* &* +@all -@dangerous +keys
    root ACL SETUSER x +get +set +get
    root ACL SETUSER x allcommands
    root ACL SETUSER x nocommands
    root ACL SETUSER x allchannels resetchannels
    root ACL SETUSER x ON ALLKEYS +GET
    root ACL SETUSER x on +bad
    root ACL DELUSER default
    root ACL DELUSER x nobody
    root ACL DELUSER x
    root ACL DELUSER
    root ACL SETUSER
    root ACL GETUSER
    root ACL WHOAMI
    root ACL WHOAMI x
    root ACL FOO
    root ACL
    root ACL CAT foo
    root ACL CAT transaction
    root ACL CAT a b
    root ACL GENPASS 0
    root ACL GENPASS -1
    root ACL GENPASS 5000
    root ACL GENPASS x
    root ACL USERS x
    root ACL SETUSER app reset on nopass ~app:* +get +mget +client|setname
    root ACL DRYRUN app GET app:1
    root ACL DRYRUN app GET other
    root ACL DRYRUN app MGET app:1 other
    root ACL DRYRUN app SET app:1 x
    root ACL DRYRUN app CLIENT SETNAME x
    root ACL DRYRUN app CLIENT LIST
    root ACL DRYRUN nobody GET a
    root ACL DRYRUN app FOO
    root ACL DRYRUN app GET
    root ACL DELUSER app
    root ACL USERS
  `,
  trials: trials(),
};

/** Dry runs that show which commands are allowed to users with the rules of each role. */
function trials(): string {
  const commands = [
    ...[
      'GET app:1',
      'GET other',
      'SET app:1 v',
      'SET other v',
      'MGET app:1 app:2',
      'MGET app:1 other',
      'DEL app:1 other',
    ],
    ...['MSET app:1 a app:2 b', 'MSET app:1 a other b', 'RENAME app:1 app:2', 'RENAME app:1 other', 'COPY other app:1'],
    ...[
      'SUNION app:1 other',
      'SUNIONSTORE app:1 app:2',
      'SINTERCARD 2 app:1 app:2',
      'SINTERCARD 2 app:1 other',
      'SPOP app:1',
    ],
    ...[
      'ZUNION 2 app:1 app:2',
      'ZUNION 2 app:1 other',
      'ZINTERSTORE app:1 2 app:2 other',
      'ZADD app:1 1 a',
      'ZRANGE other 0 -1',
    ],
    ...[
      'LMPOP 2 app:1 app:2 LEFT',
      'LMPOP 2 app:1 other LEFT',
      'BLPOP app:1 other 0',
      'BLMOVE app:1 other LEFT LEFT 0',
    ],
    ...[
      'HSET app:1 f v',
      'HGETALL other',
      'EXPIRE app:1 9',
      'TTL other',

      'KEYS *',
      'DBSIZE',
      'INFO',
      'PING',
      'TIME',
    ],
    ...[
      'MULTI',
      'EXEC',
      'WATCH app:1',
      'UNWATCH',
      'CONFIG GET save',
      'CLIENT LIST',
      'CLIENT SETNAME a',
      'CLIENT ID',
      'ACL WHOAMI',
      'ACL LIST',
    ],
  ];
  const rules = ['+@read', '+@read +@write -@dangerous', '+@all -@admin'];
  return rules
    .flatMap((rule) => [
      `root ACL SETUSER app reset on ~app:* ${rule}`,
      ...commands.map((one) => `root ACL DRYRUN app ${one}`),
    ])
    .join('\n');
}

test.each(Object.keys(scripts))('every answer about %s is that of Redis', async (name) => {
  const ours = new Clients(peers.port + 1);
  const others = new Clients(theirs);
  for (const clients of [ours, others]) await clients.say('root', `AUTH root ${rootPassword}`);
  const told: string[] = [];
  const expected: string[] = [];
  for (const line of scripts[name]!.trim().split('\n')) {
    const [who = '', ...words] = line.trim().split(' ');
    const commandText = words.join(' ');
    told.push(`${line.trim()}: ${await ours.say(who, commandText)}`);
    expected.push(`${line.trim()}: ${await others.say(who, commandText)}`);
  }
  for (const clients of [ours, others]) clients.end();
  expect(told).toEqual(expected);
});
