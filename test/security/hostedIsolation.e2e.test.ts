import { execFileSync } from 'node:child_process';
import { chmodSync, existsSync, lstatSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { removedName } from '../../src/apps/runner/index.ts';
import { processesWith } from '../fixtures/peers/hostedApps.ts';
import { RunnerRig } from '../fixtures/peers/runnerRig.ts';

const soon = { timeout: 30_000 };

/** Needs a second to end, and does not survive a second signal. */
const saving = `process.once('SIGTERM', () => setTimeout(() => { console.log('saved'); process.exit(); }, 1000));
setInterval(() => 0, 1000); console.log('begun');`;

/** Eight processes share 60 MB. */
const preloading = `import os, time
data = b'x' * (60 * 2 ** 20)
for _ in range(3): os.fork()
time.sleep(600)`;

describe.each(['jail', 'user', 'none'] as const)('with isolation %s', (isolation) => {
  let rig: RunnerRig;
  let files: string;

  beforeAll(async () => {
    rig = new RunnerRig(isolation);
    const manifest = JSON.stringify({ scripts: { start: 'node saving.js', exec: 'exec node saving.js' } });
    const folder = rig.write({
      'package.json': manifest,
      'saving.js': saving,
      'preloading.py': preloading,
      id: readFileSync('/usr/bin/id'),
    });
    chmodSync(join(folder, 'id'), 0o6755);
    files = await rig.release(folder);
  });
  afterAll(() => rig.stop());

  test('a program gets its whole grace period and one SIGTERM, however it is started', async () => {
    const commands = ['node saving.js', 'node saving.js; true', 'npm start', 'npm run exec'];
    const ids = commands.map((_, i) => `work.${i}`);
    rig.follow(...commands.map((command, i) => rig.instance(files, command, { id: ids[i]! })));
    for (const id of ids) await expect.poll(() => rig.log(id), soon).toContain('begun');
    expect(rig.reportOf('work.0')?.isolation).toBe(isolation);
    rig.follow();
    await expect.poll(() => rig.runner.report.instances, soon).toEqual([]);
    for (const id of ids) expect(rig.log(id)).toMatch(/saved\n.*The instance was stopped/s);
  });

  test('only the peer and the application can read its files, and none has a special mode bit', async () => {
    const apps = join(rig.data, 'apps');
    const names = (): readonly string[] => ['.', ...readdirSync(apps, { recursive: true }).map(String)];
    await expect.poll(() => names().filter((name) => name.includes(removedName)), soon).toEqual([]);
    const open = names().flatMap((name) => {
      const stats = lstatSync(join(apps, name));
      // All applications may read the package that the peer provides, and none may change it.
      const isProvided = /^node_modules($|\/selfman($|\/))/.test(name);
      const forbidden = isProvided ? 0o7022 : stats.gid === 0 ? 0o7077 : 0o7027;
      return stats.isSymbolicLink() || (stats.mode & forbidden) === 0
        ? []
        : [`${name} ${(stats.mode & 0o7777).toString(8)}`];
    });
    expect(open.sort()).toEqual(['. 711', 'releases 711', 'run 711']);
  });

  test('a process with a session of its own ends with its instance, and with a runner that is killed', async () => {
    const marker = `sleep 600.${process.pid}`;
    const sleeping = () => processesWith(marker).filter((line) => !line.includes('setsid')).length;
    const daemon = rig.instance(files, `(setsid sh -c 'trap "" TERM; exec ${marker}' &); exec sleep 600`, {
      stopMs: 200,
    });
    rig.follow(daemon);
    await expect.poll(sleeping, soon).toBeGreaterThan(0);
    rig.follow();
    await expect.poll(sleeping, soon).toBe(0);
    const other = new RunnerRig(isolation);
    other.follow({ ...daemon, files: await other.release(other.write({ 'server.js': '' })) });
    await expect.poll(sleeping, soon).toBeGreaterThan(0);
    other.runner.stop();
    process.kill(Number.parseInt(processesWith(`main.js {"folder":"${other.data}`)[0]!, 10), 'SIGKILL');
    await expect.poll(sleeping, soon).toBe(0);
    other.remove();
  });

  if (isolation !== 'none')
    test('a program cannot become root, write to its release, or read another application', async () => {
      const environment = { TOKEN: `hush-${process.pid}` };
      rig.follow(rig.instance(files, 'echo $TOKEN | tee $HOME/file; exec sleep 600', { environment }));
      await expect.poll(() => rig.log(), soon).toContain('hush');
      expect(execFileSync('ps', ['-eo', 'args'], { encoding: 'utf8' })).not.toContain(environment.TOKEN);
      const run = join(rig.data, 'apps/run');
      const attempts = [
        `./id -u | grep -x 0; grep -a hush /proc/*/environ ${run}/shop.work.1/log ${run}/shop.work.1/home/file`,
        'touch file && echo wrote; cat /etc/ssl/private/*; grep NoNewPrivs /proc/self/status',
      ];
      expect(await rig.run(files, `(${attempts.join('; ')}) 2>/dev/null`, { app: 'other' })).toBe('NoNewPrivs:\t1\n');
      await rig.run(files, `ln -s /etc/passwd ${run}/planted; ln -s /etc/passwd $HOME/../log`);
      expect(existsSync(join(run, 'planted'))).toBe(false);
      // The loader names each program that gets the variable.
      const loaded = await rig.run(files, 'true', { environment: { LD_DEBUG: 'files', PATH: '.' } });
      expect([/needed by \/bin\/sh/.test(loaded), /bwrap|setpriv/.test(loaded)]).toEqual([true, false]);
    });

  if (isolation === 'jail') {
    test('a program may listen on ::1 only', async () => {
      const server = "require('http').createServer((a, b) => b.end()).listen(process.env.PORT, '::1')";
      rig.follow(rig.instance(files, `node -e "${server}"`, { id: 'web.1', check: '/' }));
      await expect.poll(() => rig.reportOf('web.1')?.state, soon).toBe('ready');
    });

    test('shared memory counts once, and an instance far above its limit is killed', async () => {
      const command = '/usr/bin/python3 preloading.py';
      const instance = (id: string, megabytes: number) =>
        rig.instance(files, command, { id, memoryBytes: megabytes * 2 ** 20 });
      rig.follow(instance('enough.1', 160), instance('small.1', 32));
      await expect.poll(() => rig.reportOf('small.1')?.restarts, soon).toBe(2);
      expect(rig.log('small.1')).toMatch(/it used \d+ MB of memory, and may use 32 MB/);
      expect(rig.reportOf('enough.1')).toMatchObject({ restarts: 0, problem: '' });
    });
  }
});
