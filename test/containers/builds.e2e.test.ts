import { expect, test } from 'vitest';
import { startWithImages } from '../fixtures/containers/containerBed.ts';
import { deployFiles } from '../fixtures/containers/projects.ts';
import { bedForTest, testMsMax } from '../fixtures/testBed/bedForTest.ts';

const files = {
  'selfman.yaml': 'services:\n  web: { dockerfile: Dockerfile, instances: 1 }\n',
  page: 'built',
  Dockerfile: `FROM busybox
COPY page /
RUN <<EOF
tr a-z A-Z < /page | tee /www/index.html
EOF
`,
};

test('a Dockerfile is built on an image of a registry, and serves', { timeout: testMsMax }, async () => {
  const bed = bedForTest({ machines: 1 });
  await startWithImages(bed, { busybox: 'busybox' });

  expect(await deployFiles(bed.first, 'shop', files)).toContain('web: BUILT');
  expect(await bed.first.request('shop', '/')).toBe('BUILT');
});
