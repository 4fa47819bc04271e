import { expect, test } from 'vitest';
import { parsePlanRequest } from './sourceRequest.ts';

const url = 'https://example.org/team/shop.git';
const parse = (body: unknown, app = 'shop') => parsePlanRequest(app, JSON.stringify(body));

test('a folder has one spelling', () => {
  expect(parse({ url, folder: './apps//web/', branch: 'release/1.x' }).value).toEqual({
    url,
    folder: 'apps/web',
    branch: 'release/1.x',
  });
  expect(parse({ url, folder: './' }).value.folder).toBeUndefined();
});

test.each([
  [{ url, folder: 'a/../..' }, 'folder is invalid'],
  [{ url, folder: '/etc' }, 'folder is invalid'],
  [{ url, composeFiles: ['.git/config'] }, 'composeFiles.0 is invalid'],
  [{ url, branch: '--upload-pack=id' }, 'branch is invalid'],
  [{ url, branch: 'release/*' }, 'branch is invalid'],
  [{ url, token: 'a\nb' }, 'token is invalid'],
  [{ url, api: 'https://user:word@example.org' }, 'api is invalid'],
  [{ url, previewsMax: 51 }, 'previewsMax is invalid'],
  [{ url, environment: 'staging' }, 'ends with -staging'],
  [{ url, brunch: 'main' }, 'brunch'],
  [{ files: { '../compose.yaml': '' } }, 'Use the name of a file'],
  [{ files: { '..': '' } }, 'Use the name of a file'],
  [{ files: {} }, 'There is no file'],
  [null, 'the body is invalid'],
])('%j is refused', (body, problem) => {
  expect(parse(body).error).toContain(problem);
});
