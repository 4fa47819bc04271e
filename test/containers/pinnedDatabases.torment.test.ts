import { expect, test } from 'vitest';
import { setUpBackups, startWithImages } from '../fixtures/containers/containerBed.ts';
import { deployFiles, instanceOf, runIn } from '../fixtures/containers/projects.ts';
import { pause } from '../fixtures/peers/processes.ts';
import { bedForTest, testMsMax } from '../fixtures/testBed/bedForTest.ts';
import { eventually } from '../fixtures/testBed/dataChecks.ts';
import type { Machine } from '../fixtures/testBed/machine.ts';
import { commandMsMax } from '../fixtures/testBed/terminal.ts';

const engines = [
  {
    image: 'mariadb',
    environment: '{ MYSQL_ROOT_PASSWORD: top, MYSQL_DATABASE: bank, MYSQL_USER: bank, MYSQL_PASSWORD: pw }',
    client: 'mariadb -N -h db -ubank -ppw bank',
    rows: 'select seq as n, md5(seq) as text from seq_1_to_500000',
  },
  {
    image: 'postgres',
    environment: '{ POSTGRES_PASSWORD: pw }',
    client: 'psql -qAt postgres://postgres:pw@db',
    rows: 'select n, md5(n::text) from generate_series(1, 500000) n',
  },
] as const;

test.each(engines)(
  '$image stays on its peer, and its backup under load is of one moment (CONT-6, CONT-9)',
  { timeout: testMsMax },
  async ({ image, environment, client, rows }) => {
    const bed = bedForTest();
    const sql = (machine: Machine, text: string) => runIn(machine, 'bank', 'writer', `echo '${text}' | ${client}`);
    const countAt = async (machine: Machine) => Number(await sql(machine, 'select n from a'));
    for (const machine of bed.machines) machine.variables = { SELFMAN_VOLUMES: 'off' };
    await startWithImages(bed, { [image]: image });
    await setUpBackups(bed);

    // A dump reads the large table between the two that each transaction changes.
    const transfer = 'begin; update a set n = n + 1; update z set n = n - 1; commit;';
    const writer = `while sleep 1; do while echo '${transfer}'; do sleep 0.01; done | ${client} 2> /dev/null; done`;
    const compose = `services:
  db: { image: ${image}, environment: ${environment}, x-selfman: { store: false } }
  writer: { image: ${image}, entrypoint: [sh, -c, "${writer}"], init: true, depends_on: [db], deploy: { replicas: 2 }, x-selfman: { temporary: [/var/lib] } }`;
    await deployFiles(bed.first, 'bank', { 'compose.yaml': compose });
    await sql(
      bed.first,
      `create table m as ${rows}; create table z as select 0 as n; create table a as select 0 as n;`,
    );

    await eventually(async () => expect(await countAt(bed.first)).toBeGreaterThan(100));
    expect(await bed.first.selfman('apps')).toMatch(/exposed .*does not survive a failure/);
    await bed.first.selfman('backups now', commandMsMax);

    const holder = bed.machine((await instanceOf(bed.first, 'bank', 'db')).peer);
    const other = bed.machines.find((one) => one !== holder)!;
    const beforeCrash = await countAt(other);
    await holder.powerOff();
    await pause(40_000);
    expect(await other.data()).toMatchObject([{ state: 'unavailable', primary: holder.name }]);

    await holder.powerOn();
    await eventually(async () => expect(await countAt(other)).toBeGreaterThan(beforeCrash), 120_000);
    expect((await instanceOf(other, 'bank', 'db')).peer).toBe(holder.name);

    const beforeStop = await countAt(other);
    await holder.stopPeer();
    await eventually(async () => expect(await countAt(other)).toBeGreaterThan(beforeStop), 120_000);
    await holder.startPeer();
    await holder.selfman('status --wait', commandMsMax);

    await sql(holder, 'drop table m');
    await bed.machine((await instanceOf(holder, 'bank', 'db')).peer).powerOff();
    await eventually(async () => expect(await holder.data()).toMatchObject([{ state: 'unavailable' }]));
    await holder.selfman('restore --folder bank.db --at 0s', commandMsMax);

    await eventually(() => instanceOf(holder, 'bank', 'db'), 180_000);
    expect(await sql(holder, 'select count(*) from m; select a.n + z.n from a, z where a.n > 100;')).toBe('500000\n0');
  },
);
