import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { until } from '../../../test/fixtures/peers/processes.ts';
import type { Machine } from '../../../test/fixtures/testBed/machine.ts';
import type { Services, Stack } from './stack.ts';

export interface Program {
  readonly title: string;
  readonly app: string;
  readonly services: Services;
  /** The form that ends its installation. */
  readonly setUp?: readonly [path: string, body: string];
  /** A line for the shell of `web`, before the first request. */
  readonly preparation?: string;
  readonly page: string;
  /** A text of that page. */
  readonly pageText: string;
  /** A request that writes, in whose body `UNIQUE` is replaced. `isDone` is Lua, and gets `status` and `body`. */
  readonly write: { readonly path: string; readonly type: string; readonly body: string; readonly isDone: string };
}

const field = (name: string, value: string, more = ''): string =>
  `--edge\r\nContent-Disposition: form-data; name="${name}"${more}\r\n\r\n${value}\r\n`;
const uploadFields = Object.entries({ action: 'upload', format: 'json', token: '+\\', filename: 'NUNIQUE.txt' });
const uploadText = 'UNIQUE is a line of the upload.\n'.repeat(1_000);

export const programs: readonly Program[] = [
  {
    title: 'WordPress',
    app: 'blog',
    services: {
      db: {
        image: 'mariadb',
        environment: { MYSQL_DATABASE: 'blog', MYSQL_USER: 'blog', MYSQL_PASSWORD: 'secret' },
        volumes: ['/var/lib/mysql'],
      },
      web: {
        image: 'wordpress',
        environment: {
          WORDPRESS_DB_HOST: 'db',
          WORDPRESS_DB_NAME: 'blog',
          WORDPRESS_DB_USER: 'blog',
          WORDPRESS_DB_PASSWORD: 'secret',
        },
        volumes: ['/var/www/html'],
        ports: ['80'],
        depends_on: ['db'],
      },
    },
    setUp: [
      '/wp-admin/install.php?step=2',
      'weblog_title=Blog&user_name=admin&admin_password=secret&admin_password2=secret&admin_email=admin@example.org',
    ],
    page: '/?p=1',
    pageText: 'Hello world!',
    write: {
      path: '/wp-comments-post.php',
      type: 'application/x-www-form-urlencoded',
      body: 'comment_post_ID=1&author=Reader&email=reader@example.org&comment=Comment+UNIQUE',
      isDone: 'status == 302',
    },
  },
  {
    title: 'MediaWiki',
    app: 'wiki',
    services: {
      db: {
        image: 'postgres:15',
        environment: { POSTGRES_USER: 'wiki', POSTGRES_PASSWORD: 'secret' },
        volumes: ['/var/lib/postgresql/data'],
      },
      web: {
        image: 'mediawiki',
        environment: { EXTENSIONS: '', PHP_CLI_SERVER_WORKERS: '8' },
        volumes: ['/var/lib/mediawiki/images'],
        ports: ['80'],
        depends_on: ['db'],
      },
    },
    // If two uploads create this folder at once, one of them fails.
    preparation: 'mkdir -p /var/lib/mediawiki/images/lockdir',
    page: '/index.php?title=Main_Page',
    pageText: 'MediaWiki has been installed',
    write: {
      path: '/api.php',
      type: 'multipart/form-data; boundary=edge',
      body: `${uploadFields.map(([name, value]) => field(name, value)).join('')}${field('file', uploadText, '; filename="n.txt"')}--edge--\r\n`,
      isDone: `body:find('"result":"Success"')`,
    },
  },
];

const setUpMsMax = 120_000;
const loadSeconds = 4;
const latencySeconds = 1;
const clients = 8;

export async function install(stack: Stack, program: Program): Promise<void> {
  const { app, services, setUp, preparation, page, pageText } = program;
  const machine = stack.machines[0]!;

  await stack.deploy(app, services);
  if (preparation !== undefined) await stack.exec(app, 'web', preparation);
  if (setUp !== undefined) await machine.request(app, ...setUp, setUpMsMax);

  await until(`the page of ${app}`, async () => (await machine.request(app, page)).includes(pageText) || undefined);
}

/** Each tenth request writes. A response that is neither the page nor a confirmed write counts as wrong. */
function scriptFor({ app, page, pageText, write }: Program): string {
  const text = JSON.stringify;

  return `local count, run, threads = 0, ${Date.now()}, {}
wrong = 0
function setup(thread) table.insert(threads, thread) end
function request()
  count = count + 1
  if count % 10 > 0 then return wrk.format('GET', ${text(page)}, { Host = '${app}.localhost' }) end
  local body = (${text(write.body)}):gsub('UNIQUE', string.format('%dx%d', run, count))
  return wrk.format('POST', ${text(write.path)}, { Host = '${app}.localhost', ['Content-Type'] = ${text(write.type)} }, body)
end
function response(status, headers, body)
  if not (${write.isDone} or status == 200 and body:find(${text(pageText)}, 1, true)) then wrong = wrong + 1; last = status .. body end
end
function done() print('wrong: ' .. threads[1]:get('wrong'), threads[1]:get('last')) end`;
}

/** Returns the requests a second, and their count. */
export async function putLoad(
  { clients: terminal, host }: Machine,
  program: Program,
): Promise<{ rate: number; count: number }> {
  writeFileSync(join(terminal.home, 'load.lua'), scriptFor(program));

  const output = await terminal.run(`wrk -t1 -c${clients} -d${loadSeconds}s --timeout 10s -s load.lua http://${host}/`);
  if (!output.includes('wrong: 0'))
    throw new Error(`requests to ${program.app} have failed:\n${output.slice(0, 2_000)}`);

  return {
    rate: Number(/Requests\/sec: +(\S+)/.exec(output)![1]),
    count: Number(/(\d+) requests in/.exec(output)![1]),
  };
}

/** Returns the median time of the page for one client. */
export async function pageMsAt({ clients: terminal, host }: Machine, { app, page }: Program): Promise<number> {
  const options = `-t1 -c1 -d${latencySeconds}s --latency -H 'Host: ${app}.localhost'`;
  const output = await terminal.run(`wrk ${options} 'http://${host}${page}'`);
  const ms = /50% +(\S+)ms/.exec(output)?.[1];
  if (ms === undefined || output.includes('Non-2xx')) throw new Error(`requests to ${app} have failed:\n${output}`);

  return Number(ms);
}

export const loadMethod = `For the rate, wrk has ${clients} connections for ${loadSeconds} s, and each tenth request writes: a comment, or an upload of 40 kB. Each response is checked. For the latency, one client reads a page for ${latencySeconds} s.`;
