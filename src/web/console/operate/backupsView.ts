import { type ComponentChildren, h, type JSX } from 'preact';
import type {
  BackupPartReport,
  BackupReport,
  PolicyReport,
  RepositoryReport,
} from '../../../management/httpApi/index.ts';
import { moment } from '../parts/format.ts';
import { card, code, link, note, stack, table, toned, whenLoaded } from '../parts/layout.ts';
import { useJson } from '../parts/requests.ts';
import { linkTo, type ViewProps } from '../parts/route.ts';

export function BackupsView({ overview: { backups }, login }: ViewProps): JSX.Element {
  const policy = useJson<PolicyReport>('policy');
  const settings = policy.value?.settings.filter(({ name }) => name.startsWith('backup.')) ?? [];
  const repository = useJson<RepositoryReport | null>('backups', 5_000);
  const file = `selfman-${new Date().toISOString().slice(0, 10)}.backup`;
  return stack(
    card('Off-site backups', undefined, whenLoaded(repository, repositoryState)),
    card(
      'Regular backups',
      link(linkTo('policy'), 'Change the policy'),
      backups === undefined
        ? whenLoaded(policy, () =>
            settings.some(({ name, from }) => name === 'backup.folder' && from !== 'default')
              ? note('Their state is not known yet.')
              : note(
                  'The policy names no folder for them. Set ',
                  code('backup.folder'),
                  ' and ',
                  code('backup.keep'),
                  ' in it.',
                ),
          )
        : [
            stateOf(backups),
            table('Backup settings', ['Setting', 'Value'], settings, ({ name, value }) => [code(name), value], ''),
          ],
    ),
    card(
      'Backup to this computer',
      undefined,
      login.mayOperate && login.hasAllKeys
        ? h(
            'p',
            {},
            h('a', { href: 'backup-file', download: file }, 'Download a backup'),
            ' of all keys and of the records of the system. It has no databases, kept folders or videos.',
          )
        : note('This needs the role operate and access to all keys.'),
      note(
        'It is the same file that ',
        code('selfman backup FILE'),
        ' writes. ',
        code('selfman restore FILE'),
        ' reads it.',
      ),
    ),
  );
}

function repositoryState(report: RepositoryReport | null): ComponentChildren {
  if (report === null)
    return note('Set ', code('backup.repository'), ' in the policy to back up all data to a bucket.');

  const rowOf = ({ kind, name, savedMs, problem, check }: BackupPartReport): ComponentChildren[] => [
    kind === name ? kind : `${kind} ${name}`,
    savedMs === undefined ? toned('warn', 'never') : moment(savedMs),
    check === undefined
      ? toned('warn', 'never')
      : check.problem === undefined
        ? moment(check.atMs)
        : toned('bad', 'failed'),
    problem ?? check?.problem,
  ];
  return [
    h('p', {}, code(report.name), report.problem && toned('bad', ` ${report.problem}`)),
    !report.isKeySaved && note('Save the recovery file: ', code('selfman backups key > recovery.json')),
    table(
      'Parts',
      ['Part', 'Last saved', 'Last verified', 'Problem'],
      report.parts,
      rowOf,
      'The repository is not open yet.',
    ),
  ];
}

function stateOf({ savedAtMs, failed, isOverdue }: BackupReport): ComponentChildren {
  return [
    failed &&
      h('p', {}, toned('bad', `The last one failed on peer ${failed.by} at ${moment(failed.atMs)}. ${failed.reason}`)),
    isOverdue && h('p', {}, toned('bad', 'The next one is overdue.')),
    h(
      'p',
      {},
      savedAtMs === undefined ? 'None has completed yet.' : `The last complete one began at ${moment(savedAtMs)}.`,
    ),
  ];
}
