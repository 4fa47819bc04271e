import { beforeAll, expect, test } from 'vitest';
import { recipes } from '../../src/cli/project/packageAdvice.ts';
import { shellWord } from '../../src/foundation/base/index.ts';
import { deployFiles, type Files, writeFiles } from '../fixtures/containers/projects.ts';
import { bedForFile, testMsMax } from '../fixtures/testBed/bedForTest.ts';

const options = { timeout: testMsMax };
const server = 'exec busybox httpd -f -p 127.0.0.1:$PORT';
/** Other installations of the languages may come first in the path. */
const debianPath = 'export PATH=/usr/bin:/bin';
const bed = bedForFile({ machines: 1 });

const run = (app: string, line: string) =>
  bed.first.selfman(`run ${app} -- ${shellWord(`${debianPath}; ${line}`)} < /dev/null`);
const appFile = (build: string, services: object) => ({
  'selfman.yaml': JSON.stringify({ build, services }),
  'index.html': 'page',
});

beforeAll(async () => {
  await bed.startSystem();
}, testMsMax);

test('a jail has the results of the build at their path, and the settings of languages', options, async () => {
  const build = 'pwd > where && ln -s "$PWD/index.html" inner && ln -s /etc/passwd outer';
  const services = { web: { command: server, instances: 1, keep: 'data' }, site: { static: '.', path: '/site' } };
  await deployFiles(bed.first, 'built', appFile(build, services));

  expect(await run('built', 'cat where; pwd; readlink outer; touch "$DATA_DIR/a"; ls data')).toBe(
    '/selfman/app\n/selfman/app\n/etc/passwd\na\n',
  );
  expect(await run('built', `${process.execPath} -e 'import("selfman").then(() => console.log(1))'`)).toBe('1\n');
  expect(await bed.first.request('built', '/site/inner')).toBe('page');
  await expect(bed.first.request('built', '/site/outer')).rejects.toThrow('404');

  const probes = [
    `php -m && php -r 'echo session_start(), session_destroy();'`,
    'keytool -list -cacerts -storepass changeit | head -4',
    `ruby -ropenssl -e 'puts Gem::Specification.count'`,
    `python3 -c 'import sitecustomize, ssl'`,
    `perl -MNet::Config -e 'print %NetConfig + 0'`,
    `Rscript -e 'sd(1:9)'`,
  ].join(' && ');
  expect(await run('built', probes)).toBe(await bed.first.run(`sh -c ${shellWord(`${debianPath}; ${probes}`)}`));
});

interface Project {
  readonly files: Files;
  /** Stands in for a registry. */
  readonly prepare?: string;
  /** Prints `hello`. */
  readonly command: string;
}

const mavenPlugins = ['resources', 'compiler', 'surefire', 'jar'].map((name) => {
  const version = `$(ls /usr/share/maven-repo/org/apache/maven/plugins/maven-${name}-plugin | head -1)`;
  return `<plugin><artifactId>maven-${name}-plugin</artifactId><version>${version}</version></plugin>`;
});

const projects: Record<string, Project> = {
  'requirements.txt': {
    files: {
      'requirements.txt': './greet-1-py3-none-any.whl',
      'wheel/greet.py': 'def main(): print("hello")',
      'wheel/greet-1.dist-info/METADATA': 'Metadata-Version: 2.1\nName: greet\nVersion: 1\n',
      'wheel/greet-1.dist-info/WHEEL': 'Wheel-Version: 1.0\nRoot-Is-Purelib: true\n',
      'wheel/greet-1.dist-info/RECORD': '',
      'wheel/greet-1.dist-info/entry_points.txt': '[console_scripts]\ngreet = greet:main\n',
    },
    prepare: 'touch wheel/* wheel/*/* && python3 -m zipfile -c greet-1-py3-none-any.whl wheel/*',
    command: '.venv/bin/greet',
  },
  Gemfile: {
    files: {
      Gemfile: 'gem "greet"',
      'gem/bin/greet': '#!/usr/bin/env ruby\nputs "hello"',
      'gem/greet.gemspec':
        'Gem::Specification.new("greet", "1") { |s| s.summary = s.author = "a"; s.executables = ["greet"] }',
    },
    prepare: 'mkdir -p vendor/cache && (cd gem && gem build -o ../vendor/cache/greet-1.gem)',
    command: 'bundle exec greet',
  },
  'go.mod': {
    files: {
      'go.mod':
        'module example.org/app\ngo 1.19\nrequire example.org/greet v0.0.0\nreplace example.org/greet => ./greet\n',
      'main.go': 'package main\nimport ("fmt"; "example.org/greet")\nfunc main() { fmt.Println(greet.Word) }',
      'greet/go.mod': 'module example.org/greet',
      'greet/greet.go': 'package greet\nconst Word = "hello"',
    },
    command: 'bin/app',
  },
  'composer.json': {
    files: {
      'composer.json': JSON.stringify({
        require: { 'example/greet': '1' },
        repositories: [{ type: 'path', url: 'greet' }, { 'packagist.org': false }],
      }),
      'greet/composer.json': JSON.stringify({
        name: 'example/greet',
        version: '1',
        autoload: { files: ['greet.php'] },
      }),
      'greet/greet.php': '<?php echo mb_strtolower("HELLO");',
    },
    command: 'php vendor/autoload.php',
  },
  'pom.xml': {
    files: {
      'pom.xml': `<project><modelVersion>4.0.0</modelVersion><groupId>org.example</groupId><artifactId>app</artifactId><version>1</version>
<properties><maven.compiler.release>17</maven.compiler.release></properties><build><plugins>PLUGINS</plugins></build></project>`,
      '.mvn/maven.config': '--offline',
      'src/main/java/App.java':
        'public class App { public static void main(String[] a) { System.out.println("hello"); } }',
    },
    prepare: `ln -s /usr/share/maven-repo "$HOME/maven" && sed -i "s#PLUGINS#${mavenPlugins.join('')}#" pom.xml`,
    command: 'java -cp target/app-1.jar App',
  },
};

test.each(recipes)(
  'the recipe for $manifest works, in a jail and without one',
  options,
  async ({ manifest, build }) => {
    const { files, prepare = 'true', command } = projects[manifest]!;
    const app = manifest.toLowerCase().replace('.', '-');

    writeFiles(`${bed.first.home}/${app}`, { ...files, Procfile: `web: ${command}` });
    expect(await bed.first.selfman(`deploy --check ./${app}`)).toContain(`build: ${build}`);

    const web = { command: `${debianPath}; ${command} | grep -x hello && ${server}`, instances: 1 };
    const services = { web, open: { ...web, path: '/index.html', isolation: 'none' } };
    const output = await deployFiles(bed.first, app, {
      ...files,
      ...appFile(`${debianPath}; ${prepare} && ${build}`, services),
    });

    expect(output).not.toContain('does not install');
    for (const path of ['/', '/index.html']) expect(await bed.first.request(app, path)).toBe('page');
    await bed.first.selfman(`apps remove ${app}`);
  },
);
