import { expect, test } from 'vitest';
import { startWithImages } from '../fixtures/containers/containerBed.ts';
import { deployFiles, writeFiles } from '../fixtures/containers/projects.ts';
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

test('BUILD-1: each kind of build gets its secrets, and an environment does not', { timeout: testMsMax }, async () => {
  const bed = bedForTest({ machines: 1 });
  const { first } = bed;
  await startWithImages(bed, { busybox: 'busybox' });

  const print = 'echo "got $TOKEN of $(printf %s "$TOKEN" | wc -c)"';
  const Dockerfile = `FROM busybox\nRUN --mount=type=secret,id=TOKEN,env=TOKEN,required ${print}\n`;
  const projects = {
    image: { 'selfman.yaml': files['selfman.yaml'], Dockerfile },
    compose: {
      'compose.yaml': 'services: { web: { build: { secrets: [TOKEN] } } }\nsecrets: { TOKEN: { external: true } }\n',
      Dockerfile,
    },
    site: {
      'selfman.yaml': `build: ${print}\nbuild_secrets: [TOKEN]\nservices: { web: { static: www } }\n`,
      'www/index.html': 'page',
    },
  };
  writeFiles(first.home, { token: 'very-private' });

  for (const [app, project] of Object.entries(projects)) {
    await expect(deployFiles(first, app, project)).rejects.toThrow('selfman secrets set');
    await first.selfman(`secrets set ${app} TOKEN < token`);

    const output = await deployFiles(first, app, project);
    expect(output).toContain('got *** of 12');
    expect(output).not.toMatch(/very-private|Unused secrets/);

    await expect(first.selfman(`deploy ./${app} --env pr-1`)).rejects.toThrow('selfman secrets set');
  }
});
