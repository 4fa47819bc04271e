import { type AppFile, commandsOf } from '../../apps/hosting/document/index.ts';
import { hasInstances, kindOf } from '../../apps/hosting/service/index.ts';

interface Recipe {
  readonly manifest: string;
  /** Matches a command that installs the packages, or a deployed file that comes from that. */
  readonly sign: RegExp;
  readonly debian: string;
  readonly build: string;
  readonly start: string;
}

export const recipes: readonly Recipe[] = [
  {
    manifest: 'requirements.txt',
    sign: /\b(pip3?|pipenv|poetry|uv) (install|sync)|\/site-packages\//,
    debian: 'python3-venv',
    build: 'python3 -m venv .venv && .venv/bin/pip install -r requirements.txt',
    start: '.venv/bin/PROGRAM',
  },
  {
    manifest: 'Gemfile',
    sign: /\bbundler? install|^vendor\/bundle\//,
    debian: 'ruby-bundler ruby-dev build-essential',
    build: 'bundle config set --local path vendor/bundle && bundle install',
    start: 'bundle exec PROGRAM',
  },
  {
    manifest: 'go.mod',
    sign: /\bgo (build|install|run)/,
    debian: 'golang-go',
    build: 'go build -o bin/app .',
    start: 'bin/app',
  },
  {
    manifest: 'composer.json',
    sign: /\bcomposer\S* (install|update)|^vendor\/autoload\.php$/,
    debian: 'composer',
    build: 'composer install --no-dev --no-interaction',
    start: 'php -S 127.0.0.1:$PORT -t public',
  },
  {
    manifest: 'pom.xml',
    sign: /\bmvnw? |^target\/.*\.jar$/,
    debian: 'maven default-jdk-headless',
    build: 'mvn -B -DskipTests -Dmaven.repo.local="$HOME/maven" package',
    start: 'java -jar target/NAME.jar',
  },
];

/** Returns a note for each list of packages that nothing installs. `files`: the deployed paths. */
export function packageAdviceFor(file: AppFile, files: readonly string[]): readonly string[] {
  const hasProcess = file.services.some((one) => kindOf(one) === 'process');
  if (!hasProcess && file.services.some(hasInstances)) return [];

  const texts = [file.build, ...commandsOf(file), ...files];
  const missed = recipes.filter(
    ({ manifest, sign }) => files.includes(manifest) && !texts.some((text) => sign.test(text)),
  );

  return missed.map(({ manifest, debian, build, start }) =>
    [
      `Selfman does not install the packages of ${manifest}. Use a Dockerfile, or these steps:`,
      `  on each peer:     apt install ${debian}`,
      `  in selfman.yaml:  build: ${[file.build, build].filter(Boolean).join(' && ')}`,
      `  as the command:   ${start}`,
      ...(files.some((path) => /^selfman\.ya?ml$/.test(path)) ? [] : ['  selfman deploy --init writes that file.']),
    ].join('\n'),
  );
}
