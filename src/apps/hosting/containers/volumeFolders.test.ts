import { expect, test } from 'vitest';
import { web } from '../../../../test/fixtures/rigs/appCluster.ts';
import { containerService as service } from '../../../../test/fixtures/rigs/containerService.ts';
import {
  imageVolumeProblem,
  lostFolderProblem,
  renamedVolumeProblem,
  volumesOf,
  withImageVolumes,
  withVolumeFolders,
} from './volumeFolders.ts';

const earlier = withVolumeFolders([service('web', ['x']), service('db', ['y'])], [], []).value;

test('a volume stays in its folder when its service is renamed, or another one shares it (CONT-4)', () => {
  const { value } = withVolumeFolders(
    [service('app', ['x', 'new']), service('cron', ['new']), service('db', ['y'])],
    earlier,
    [],
  );

  expect(value.map(({ keeper }) => keeper)).toEqual(['web', 'web', 'db']);
});

test('an application that was removed finds its folder again', () => {
  expect(withVolumeFolders([service('cron', ['x']), service('web', ['x'])], [], ['web']).value[0].keeper).toBe('web');
  expect(lostFolderProblem(earlier, ['web'])).toBeUndefined();
  expect(lostFolderProblem(earlier, ['former', 'db'])).toContain('Name the service former');
});

test('a release that would hide files is refused', () => {
  expect(withVolumeFolders([service('web', ['x', 'y'])], earlier, []).error).toContain('kept apart');
  expect(withVolumeFolders([service('web', ['x'])], [{ ...web, keep: 'data' }], []).error).toContain('cannot pass');
});

test('a volume that only the image declares is kept too', () => {
  const declaring = service('db', ['x'], { image: { volumes: ['/x', '/x/inner', '/var/log'] } });

  expect(volumesOf(withImageVolumes(declaring))).toEqual(['x', 'db_var_log']);
});

test('several instances of an image with a volume are refused, unless its path is temporary', () => {
  const single = service('db', [], { image: { volumes: ['/var/lib/mysql'] } });
  const double = { ...single, instances: { min: 2, max: 2 } };

  expect(imageVolumeProblem(single)).toBeUndefined();
  expect(imageVolumeProblem(double)).toContain('temporary: [/var/lib/mysql]');
  expect(imageVolumeProblem({ ...double, temporaryPaths: ['/var/lib/my'] })).toBeDefined();

  const marked = { ...double, temporaryPaths: ['/var/lib'] };
  expect(imageVolumeProblem(marked)).toBeUndefined();
  expect(volumesOf(withImageVolumes(marked))).toEqual([]);
});

test('another volume at the same path is a problem, and an added or a dropped one is none', () => {
  const renamed = service('web', [], { mounts: [{ kind: 'volume', name: 'z', target: '/x' }] });

  expect(renamedVolumeProblem([renamed], earlier)).toContain('behind in the volume x');
  expect(renamedVolumeProblem([service('web', ['x', 'z'])], earlier)).toBeUndefined();
});
