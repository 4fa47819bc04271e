import { execFileSync } from 'node:child_process';
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { platformArguments } from './buildArguments.ts';
import { expandWord, quoteWord } from './expansion.ts';
import { parseDockerfile, wordsOf } from './instructions.ts';
import { SecretMounts } from './secretMounts.ts';
import { translate } from './translation.ts';

const awkward = fc.string({ unit: fc.constantFrom(...'ab0c "\'\\$`{}#%<\t', '<<', 'ü') });

async function translated(dockerfile: string, { target = '', given = {}, hash = '', values = {} } = {}) {
  const pulled: string[] = [];
  const { text, files } = await translate(dockerfile, target, {
    given: new Map<string, string>(Object.entries(given)),
    predefined: platformArguments('linux/amd64', 'linux/arm/v7'),
    secrets: { app: 'shop', values },
    buildah: { deletesTargets: false },
    hasMatch: (pattern) => pattern === 'a*',
    hashOf: async () => hash,
    pull: async (name, platform = '') => {
      pulled.push(`${name} ${platform}`.trim());
      return { name, environment: new Map([['BASE', 'base']]), folder: '/srv' };
    },
  });

  return { pulled, files, lines: text.split('\n').slice(1, -1) };
}

test('only the images that the target needs are pulled', async () => {
  const dockerfile = `ARG V=1 NAME=go:\${V}-$TARGETARCH
FROM unused
FROM --platform=$BUILDPLATFORM $NAME as Build
RUN --mount=from=tools,target=/t true
FROM scratch AS wanted
COPY --from=1 a b
COPY --from=BUILD a b
COPY --from=files:$V a b
FROM later`;

  const { pulled } = await translated(dockerfile, { target: 'wanted', given: { V: '2' } });
  expect(pulled).toEqual(['go:2-arm linux/amd64', 'tools', 'files:2']);
});

test.each([
  ['FROM a\nrun a \\ \n # note\n\n b', 'RUN a  b'],
  ['\ufeff# escape=`\r\nFROM a\r\nRUN a `\r\nb', 'RUN a b'],
  ['FROM a\nRUN echo "<<A" $((1 <<2)) <<<b', 'RUN echo "<<A" $((1 <<2)) <<<b'],
  ['FROM a\nARG U=7\nCOPY --link --chown=$U a b', 'COPY --chown=7 a b'],
  ['FROM a\nCOPY ["a*", "b*", "c/"]\nCOPY .env* ./', 'COPY ["a*","c/"]'],
  ['FROM a\nCOPY [[]id].js ./', 'COPY [[]id].js ./'],
  ['FROM a\nVOLUME /b\nRUN c', 'VOLUME /b'],
  ['ARG A=1\nFROM a AS b\nARG A\nFROM b', 'ARG A="1"'],
  [
    'FROM a\nWORKDIR $BASE\nRUN --mount=src=a,dst=b c',
    'RUN --mount=type=bind,source=a,target=/srv/base/b,ro,nosuid,nodev c',
  ],
])('%j ends with %j', async (dockerfile, line) => {
  expect((await translated(dockerfile)).lines.at(-1)).toBe(line);
});

test.each([
  ['', 'no FROM'],
  ['RUN a', 'line 1 of the Dockerfile: only ARG'],
  ['FROM a\n\nRUN <<A\nb', 'line 3 of the Dockerfile: the here-document has no end'],
  ['FROM a AS b\nCOPY --from=b c d', 'depends on itself'],
  [`FROM a\n${'ENV BASE=$BASE$BASE\n'.repeat(30)}`, 'a value has more than'],
])('%j is refused', async (dockerfile, message) => {
  await expect(translated(dockerfile)).rejects.toThrow(message);
});

test.each([
  ['%.*', '1.2'],
  ['%%.*', '1'],
  ['#*.', '2.3'],
  ['##*.', '3'],
  ['#v', '1.2.3'],
  ['/./-', '1-2.3'],
  ['//./$BASE', '1base2base3'],
  ['/.*', '1'],
])('the pattern %s reaches buildah as its value', async (pattern, value) => {
  for (const step of ['ENV A=', 'WORKDIR /', 'COPY a ']) {
    const [argument, line] = (await translated(`FROM a\nARG V=1.2.3\n${step}\${V${pattern}}`)).lines.slice(-2);
    const [, name, given] = /^ARG (\w+)="(.*)"$/.exec(argument);

    expect([given, line]).toEqual([value, `${step}\${${name}}`]);
  }
});

test('a copied here-document gets variables unless its name is quoted', async () => {
  const { files } = await translated(`FROM a\nENV B b c\nCOPY <<-A <<'B' /\n\t'$BASE' \${C:-$B}\n\tA\n$B\nB`);
  expect([...files.values()]).toEqual(["'base' b c\n", '$B\n']);
});

test('given arguments stay out of the text, and mounted files change it', async () => {
  const dockerfile = 'FROM a\nARG TOKEN=none\nRUN --mount=target=/a b';
  expect((await translated(dockerfile, { given: { TOKEN: 'secret' } })).lines).toContain('ARG TOKEN');
  expect(await translated(dockerfile, { hash: 'changed' })).not.toEqual(await translated(dockerfile));
});

test('a quoted text is one word, and expands to itself', async () => {
  const property = fc.property(awkward, (text) => {
    expect(wordsOf(quoteWord(text)).map((word) => expandWord(word, new Map()))).toEqual([text]);
  });
  await fc.assert(property, { seed: 1, numRuns: 1_000 });
});

test('a line can be continued anywhere within a word', async () => {
  const line = 'COPY --from=a --chown="b c" d e';
  const property = fc.property(fc.integer({ min: 1, max: line.length - 1 }), (at) => {
    expect(parseDockerfile(`${line.slice(0, at)}\\\n# note\n${line.slice(at)}`)).toEqual(parseDockerfile(line));
  });
  await fc.assert(property, { seed: 1 });
});

test('a shell gets each here-document unchanged', async () => {
  const property = fc.property(fc.array(awkward), async (rows) => {
    const text = rows.map((row) => `${row}\n`).join('');
    const { lines } = await translated(`FROM a\nRUN cat <<'END'\n${text}END`);

    expect(execFileSync('/bin/sh', ['-c', lines[1]!.slice('RUN '.length)], { encoding: 'utf8' })).toBe(text);
  });
  await fc.assert(property, { seed: 1, numRuns: 50 });
});

test('BUILD-1: the steps name no secret, and their cache key only changes when one gets its first value', async () => {
  const dockerfile = 'FROM a\nRUN --mount=type=secret,id=a-b,env=X,target=key,uid=7 make';
  const linesWith = async (values: object) => (await translated(dockerfile, { values })).lines.slice(1);

  expect(await linesWith({ other: 'one' })).toEqual(['RUN make']);
  expect(await linesWith({ a_b: 'one' })).toEqual(await linesWith({ 'a-b': 'two' }));
  expect(await linesWith({ a_b: 'one' })).toEqual([
    expect.stringContaining('ARG CACHE_KEY_'),
    'RUN --mount=type=secret,id=0,uid=7,target=/srv/key --mount=type=secret,id=1,mode=0444,target=/.selfman-secret-X . /.selfman-secret-X; make',
  ]);
});

test.each([
  ['id=npm-token,required', 'the required secret npm-token has no value. Run: selfman secrets set shop npm_token'],
  ['target=/root/key,required=true', 'the required secret key has no value'],
  ['id=constructor,required=1', 'the required secret constructor has no value'],
  ['env=X', 'the mount of a secret needs an id or a target'],
  ['id=a,env=X;Y', 'the mount of a secret has an invalid env'],
  ['id=a,mode=9', 'the mount of a secret has an invalid mode'],
  ['id=a,from=b', 'the mount of a secret has no option from'],
])('the secret mount %s is refused with its line', async (options, problem) => {
  await expect(translated(`FROM a\nRUN --mount=type=secret,${options} true`)).rejects.toThrow(
    `line 2 of the Dockerfile: ${problem}`,
  );
});

test('any value reaches the variable of a step unchanged', async () => {
  await fc.assert(
    fc.property(fc.array(awkward, { minLength: 1, maxLength: 3 }), (lines) => {
      const value = `${lines.join('\n')}\n`;
      const mounts = new SecretMounts({ app: 'shop', values: { key: value } });
      mounts.use(new Map(Object.entries({ id: 'key', env: 'X' })));

      expect(String(execFileSync('sh', ['-c', `${mounts.files[0]}printenv X`]))).toBe(`${value}\n`);
    }),
    { seed: 1, numRuns: 50 },
  );
});
