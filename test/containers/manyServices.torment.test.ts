import { expect, test } from 'vitest';
import { startWithImages } from '../fixtures/containers/containerBed.ts';
import { deployFiles, shellOf } from '../fixtures/containers/projects.ts';
import { bedForTest, testMsMax } from '../fixtures/testBed/bedForTest.ts';

test('fifty containers on one peer answer, and one reaches all others', { timeout: testMsMax }, async () => {
  const bed = bedForTest({ machines: 1 });
  await startWithImages(bed, { busybox: 'busybox' });

  const others = Array.from({ length: 49 }, (_, i) => `s${i}`);
  const services = [
    'web: { image: busybox, ports: ["80:80"] }',
    ...others.map((name) => `${name}: { image: busybox }`),
  ];
  await deployFiles(bed.first, 'many', { 'compose.yaml': `services:\n  ${services.join('\n  ')}` });

  expect(await shellOf(bed.first, 'many', `wget -qO- ${others.join(' ')} | grep -c hello`)).toBe('49');
});
