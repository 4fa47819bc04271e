import { beforeAll, expect, test } from 'vitest';
import { startWithImages } from '../fixtures/containers/containerBed.ts';
import { deployFiles, instanceOf, reportOf, runIn, shellOf } from '../fixtures/containers/projects.ts';
import { bedForFile, testMsMax } from '../fixtures/testBed/bedForTest.ts';

const compose = `
include: [extra.yaml]
services:
  web:
    image: busybox
    platform: linux/${process.arch === 'x64' ? 'amd64' : process.arch}
    command: serve 8000
    ports: ["2280:8000"]
    hostname: front
    links: ["the_back:linked"]
    extra_hosts: ["named-before.example.org:203.0.113.8"]
    env_file: web.env
    environment: { DROPPED: x, PLAIN: "a b", FILLED: "\${WORD}-\${MISSING:-default}", DOLLAR: "$$5" }
    volumes: [shared:/shared, seeded:/seeded, "./conf:/conf:ro", ./site:/site, ./single.txt:/etc/single.txt]
    tmpfs: ["/scratch:size=1m"]
    secrets: [token]
    configs: [{ source: motd, target: /etc/motd }]
    shm_size: 8m
    ulimits: { nofile: { soft: 500, hard: 600 } }
    mem_limit: 64m
    pids_limit: 200
    stop_signal: SIGWINCH
    stop_grace_period: 1m
    depends_on:
      migrate: { condition: service_completed_successfully }
      the_back: { condition: service_healthy }
  migrate:
    image: busybox
    entrypoint: [sh, -c]
    command: ["sleep 1; echo migrated >> /shared/steps"]
    volumes: [shared:/shared]
    restart: "no"
  the_back:
    image: busybox
    container_name: backend
    networks: { default: { aliases: [aliased] } }
    command: sh -c "(sleep 2; touch /dev/shm/healthy) & exec serve 9000"
    expose: [9000]
    volumes_from: ["migrate:ro"]
    environment: [dotted.name=1]
    healthcheck: { test: test -e /dev/shm/healthy, interval: 5s }
    user: "999:8"
    group_add: ["77"]
    working_dir: /seeded
    read_only: true
    init: true
    cap_drop: [ALL]
    security_opt: ["no-new-privileges:true"]
  twins:
    image: busybox
    deploy: { replicas: 2, resources: { limits: { cpus: "0.5", memory: 48m } } }
  bare: { image: busybox, command: serve 9000, expose: [9000], cap_drop: [ALL], volumes: [./new:/new] }
  debug: { image: missing, profiles: [debug] }
volumes: { shared: {}, seeded: {} }
secrets: { token: { file: token.txt } }
configs: { motd: { content: "hello \${WORD}" } }
`;
const extra = `
services:
  extra:
    extends: { file: base.yaml, service: base }
    build: { context: image, target: chosen, args: { WORD: built } }
    command: sh -c "httpd -h /www; trap 'sleep 1; echo within grace; sleep 6; echo beyond grace' TERM; read line"
    volumes: [shared:/shared]
    environment: { RELEASE: $RELEASE }
    stdin_open: true
    stop_grace_period: 4s
    scale: 1
    cpus: 0.7
    mem_reservation: 40m
`;
const override = `
services:
  web: { environment: { OVERRIDDEN: "yes", DROPPED: !reset null }, extra_hosts: !override ["named.example.org:203.0.113.9"] }
`;
const files = {
  'extra.yaml': extra,
  'base.yaml': 'services: { base: { environment: { INHERITED: "yes" } } }',
  'image/Dockerfile': 'FROM busybox AS chosen\nARG WORD\nENV BUILT=$WORD\nFROM missing',
  'compose.yaml': compose,
  'compose.override.yaml': override,
  '.env': 'WORD=word',
  'web.env': "FROM_FILE='x$y'",
  'token.txt': 's3cret',
  'single.txt': 'single',
  'conf/app.conf': 'setting',
  'site/page': 'first',
  'site/edited': 'first',
  'site/removed': 'first',
};

const bed = bedForFile({ machines: 1 });
const inWeb = (line: string) => shellOf(bed.first, 'keys', line);
const at = (host: string, line: string) => `wget -qO- --post-data '${line}' http://${host}/cgi-bin/sh`;
const inBack = (line: string) => at('the_back:9000', line);
const cgroup = (...names: string[]) => `cd /sys/fs/cgroup; cat ${names.join(' ')} 2> /dev/null`;

beforeAll(async () => {
  await startWithImages(bed, { busybox: 'busybox' }, [2280]);
  await deployFiles(bed.first, 'keys', files);
}, testMsMax);

test.each([
  ['image', 'echo $FROM_IMAGE; ls /deleted', /^yes\n.*No such file/],
  ['the files that Docker adds', inBack('ls /.dockerenv; grep -c " /proc proc " /etc/mtab'), /^\/.dockerenv\n1$/],
  ['environment', 'echo "$PLAIN|$FILLED|$DOLLAR|$PORT|$APP_NAME"', /^a b\|word-default\|\$5\|\|$/],
  ['names with dots', inBack('strings /proc/1/environ | grep -c dotted.name=1'), /^1$/],
  ['env_file and the override file', 'echo $FROM_FILE $OVERRIDDEN', /^x\$y yes$/],
  ['hostname', 'hostname', /^front$/],
  ['extra_hosts, !override and !reset', 'grep named /etc/hosts; echo $DROPPED', /^203.0.113.9\s\S+$/],
  ['include, extends, build and stdin_open', at('extra', 'echo $INHERITED $BUILT'), /^yes built$/],
  ['cpus', at('extra', cgroup('cpu.max', 'cpu*/cpu.cfs_quota_us')), /^70000/],
  ['volumes_from', inBack('cat /shared/steps'), /^migrated$/],
  ['service names', 'for h in the_back backend linked aliased; do wget -qO- $h:9000; done', /^(hello\n?){4}$/],
  ['closed ports', 'wget -qO- the_back:9001', /Connection refused/],
  ['entrypoint, restart and a shared volume', 'cat /shared/steps', /^migrated$/],
  [
    'depends_on and healthcheck',
    `echo $(($(stat -c %Y /etc/hostname) >= $(${inBack('stat -c %Y /dev/shm/healthy')})))`,
    /^1$/,
  ],
  ['a volume with the files of the image', 'stat -c %U /seeded /seeded/file', /^app\napp$/],
  ['mounted files', 'cat /conf/app.conf /etc/single.txt /site/page; touch /conf/x', /^settingsinglefirst.*Read-only/],
  ['secrets and configs', 'cat /run/secrets/token /etc/motd', /^s3crethello word$/],
  ['tmpfs and shm_size', 'df -k /scratch /dev/shm', / 1024 .*\n.* 8192 /],
  ['ulimits', 'ulimit -Sn; ulimit -Hn', /^500\n600$/],
  ['mem_limit', cgroup('memory.max', 'memory/memory.limit_in_bytes'), /^67108864$/],
  ['pids_limit', cgroup('pids.max', 'pids/pids.max'), /^200$/],
  ['deploy.resources', at('twins', cgroup('cpu.max', 'cpu*/cpu.cfs_quota_us')), /^50000/],
  ['deploy.replicas', `for i in $(seq 30); do ${at('twins', 'hostname')}; done | sort -u | wc -l`, /^2$/],
  ['user and group_add', inBack('id -u; id -G'), /^999\n8 77$/],
  ['working_dir', inBack('readlink /proc/1/cwd'), /^\/seeded$/],
  ['read_only', inBack('touch /tmp/x'), /Read-only/],
  ['init', inBack('cat /proc/1/comm'), /^init$/],
  ['a new folder for root without capabilities', at('bare:9000', 'touch /new/x; ls /new'), /^x$/],
  ['cap_drop and security_opt', inBack('cat /proc/self/status'), /CapBnd:\s0+\n.*NoNewPrivs:\s1/s],
])('honours %s', async (_key, line, expected) => {
  expect(await inWeb(line)).toMatch(expected);
});

test('honours ports and profiles', async () => {
  expect(await bed.clients.run(`curl --silent http://${bed.first.host}:2280/`)).toBe('hello\n');

  const { services, conditions } = await reportOf(bed.first, 'keys');
  expect(services.map(({ name }) => name).sort()).toEqual(['bare', 'extra', 'migrate', 'the-back', 'twins', 'web']);
  expect(conditions!.filter(({ severity }) => severity === 'critical')).toEqual([]);
});

test('runs a command with the image, the volumes and the neighbours of a service', async () => {
  expect(await runIn(bed.first, 'keys', 'web', 'cat /shared/steps; wget -qO- web:8000')).toBe('migrated\nhello');
  await expect(runIn(bed.first, 'keys', 'twins', 'exit 7')).rejects.toThrow('ended with 7');
});

test('passes words to the entry point, as docker compose run does', async () => {
  const run = (words: string) => bed.first.selfman(`run --args ${words} < /dev/null`);

  expect(await run(`keys.migrate 'echo "$0|$1"' '$A b' --c`)).toBe('$A b|--c\n');
  await expect(run('keys.twins missing')).rejects.toThrow(/entrypoint: .*missing: not found/);
});

test('a new release keeps unchanged containers and written files (CONT-8), and honours stop_signal and stop_grace_period', async () => {
  const before = await instanceOf(bed.first, 'keys', 'the-back');
  await inWeb('echo -n own > /site/edited; echo -n upload > /site/upload');

  const { 'site/removed': _removed, ...rest } = files;
  await deployFiles(bed.first, 'keys', {
    ...rest,
    '.env': 'WORD=word\nRELEASE=2',
    'site/page': 'second',
    'site/edited': 'second',
  });

  expect(await inWeb('cd /site; grep . *; wc -l < /shared/steps')).toBe('edited:own\npage:second\nupload:upload\n2');
  expect(await instanceOf(bed.first, 'keys', 'the-back')).toMatchObject({ id: before.id, release: 2, restarts: 0 });
  expect(await bed.first.selfman('logs keys web')).toContain('got WINCH');
  expect((await bed.first.selfman('logs keys extra')).match(/\w+ grace/g)).toEqual(['within grace']);
});

test(
  'each domain leads to its own port and path, also in the next release',
  async () => {
    const servers = (...ports: number[]) =>
      `{ image: busybox, command: [sh, -c, "for p in ${ports.join(' ')}; do mkdir -p /tmp/$$p/live; echo $$p | tee /tmp/$$p/index.html > /tmp/$$p/live/index.html; httpd -p $$p -h /tmp/$$p; done; exec sleep 3600"], stop_grace_period: 1s }`;
    const project = { 'compose.yaml': `services: { web: ${servers(9000, 9001)}, live: ${servers(4000)} }` };
    const options = ['web=s3.example.org:9000', 'web=ui.example.org:9001', 'live=s3.example.org:4000/live'];
    const visit = async (name: string, path: string) =>
      (await bed.clients.run(`curl --silent -H 'Host: ${name}.example.org' http://${bed.first.host}${path}`)).trim();

    for (const words of [options.map((one) => `--domain ${one}`).join(' '), '']) {
      await deployFiles(bed.first, 'routes', project, words);
      expect([await visit('s3', '/'), await visit('ui', '/'), await visit('s3', '/live/')]).toEqual([
        '9000',
        '9001',
        '4000',
      ]);
    }
  },
  testMsMax,
);
