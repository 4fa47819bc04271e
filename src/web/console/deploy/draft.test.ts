import { expect, test } from 'vitest';
import { draftOfFiles, draftOfSource, emptyDraft, requestOf } from './draft.ts';

test('an unchanged form keeps all settings of a followed branch, and its token', () => {
  const settings = {
    url: 'https://example.org/team/shop.git',
    branch: 'main',
    folder: 'site',
    previewsMax: 2,
    domains: ['web=example.org', 'b.example.org'],
    profiles: ['all'],
    dropsPrivileges: true,
  };

  expect(requestOf(draftOfSource({ ...settings, app: 'shop', hasToken: true }))).toEqual(settings);
});

test('the token for another repository does not go to the API of the former one', () => {
  const source = { app: 'shop', url: 'https://a.example.org/shop', branch: 'main', api: 'https://a.example.org/api' };
  const changes = { url: 'https://b.example.org/shop', token: 'hush' };

  expect(requestOf({ ...draftOfSource(source), ...changes })).toEqual({ ...changes, branch: 'main' });
});

test('empty fields leave the defaults to the peer', () => {
  expect(requestOf({ ...emptyDraft, url: ' git@example.org:shop ' })).toEqual({ url: 'git@example.org:shop' });
});

test('an edited Compose file keeps its name and the files beside it', () => {
  const draft = draftOfFiles('shop', { 'docker-compose.yml': 'old', 'nginx.conf': 'kept' });

  expect(draft).toMatchObject({ kind: 'compose', compose: 'old' });
  expect(requestOf({ ...draft, compose: 'new' })).toEqual({
    files: { 'docker-compose.yml': 'new', 'nginx.conf': 'kept' },
  });
});
