import { expect, test } from 'vitest';
import { deployFiles, instanceOf } from '../fixtures/containers/projects.ts';
import { bedForTest, testMsMax } from '../fixtures/testBed/bedForTest.ts';
import { eventually } from '../fixtures/testBed/dataChecks.ts';
import { admitPort } from '../fixtures/testBed/firewall.ts';
import type { Machine } from '../fixtures/testBed/machine.ts';

const files = {
  'selfman.yaml': `services:
  web: { command: 'exec busybox httpd -f -p 127.0.0.1:$PORT', instances: 2, depends_on: [broker] }
  broker: { command: 'exec /usr/sbin/mosquitto -p $PORT', instances: 1, protocol: tcp, tcp: [1883] }
`,
  'index.html': '',
  'cgi-bin/read': `#!/bin/sh\nprintf 'Content-Type: text/plain\\r\\n\\r\\n'\nmosquitto_sub -L "mqtt\${BROKER_URL#tcp}/news" -C 1 -W 3\n`,
};

async function expectDelivery(machine: Machine, text: string): Promise<void> {
  await machine.clients.run(`timeout 5 mosquitto_pub -h ${machine.address} -t news -r -q 1 -m ${text}`);
  expect(await machine.request('mqtt', '/cgi-bin/read')).toBe(`${text}\n`);
}

test('Mosquitto serves a dependant and a public port, also after the loss of its machine', {
  timeout: testMsMax,
}, async () => {
  const bed = bedForTest();
  for (const { namespace } of bed.machines) admitPort(namespace, 1883);
  await bed.startSystem();

  await deployFiles(bed.first, 'mqtt', files);
  for (const machine of bed.machines) await eventually(() => expectDelivery(machine, `before-${machine.name}`));

  const lost = bed.machine((await instanceOf(bed.first, 'mqtt', 'broker')).peer);
  await lost.powerOff();

  for (const machine of bed.machines.filter((one) => one !== lost))
    await eventually(() => expectDelivery(machine, `after-${machine.name}`));
});
