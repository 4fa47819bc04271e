import { expect, test } from 'vitest';
import { taggedService } from '../../../../test/fixtures/rigs/taggedService.ts';
import { withKeptImages, withUpdatedTags } from './keptImages.ts';

const refused = [{ digest: 'bad', reason: 'it crashes', isFaulty: true }];

/** Returns the reference and the digest that a deployment gives the service, and its note. */
function deploy(reference, live, digestInRegistry = undefined) {
  const planned = [taggedService('web', reference)];
  const pulled = withUpdatedTags(planned, [live]).map(({ container }) =>
    taggedService('web', container.source.reference, digestInRegistry),
  );

  const { services, notes } = withKeptImages(pulled, { planned, live: [live] }, { refused });
  return [services[0].container.source.reference, services[0].container.image.origin, ...notes];
}

test('UPDATE-5: an older tag in the file does not replace an updated one, also if that has moved since', () => {
  const live = taggedService('web', 'wiki:1.0.3', 'updated', true);

  for (const reference of ['wiki:1.0.0', 'wiki:1.0.2'])
    expect(deploy(reference, live, 'rebuilt')).toEqual(['wiki:1.0.3', 'updated', expect.stringContaining(reference)]);
});

test.each(['wiki:1.0.4', 'wiki:1.0.0-alpine', 'other:1.0.0', 'wiki:latest'])('the file can choose %s', (reference) => {
  expect(deploy(reference, taggedService('web', 'wiki:1.0.3', 'updated', true))).toEqual([reference, reference]);
});

test('without an update the file can go back', () => {
  expect(deploy('wiki:1.0.0', taggedService('web', 'wiki:1.0.3'))).toEqual(['wiki:1.0.0', 'wiki:1.0.0']);
});

test('UPDATE-5: a tag is followed, unless its new image was rejected', () => {
  const live = taggedService('web', 'wiki', 'updated', true);

  expect(deploy('wiki', live, 'updated')).toEqual(['wiki', 'updated', 'web keeps the image from its update.']);
  expect(deploy('wiki', live, 'newer')).toEqual(['wiki', 'newer']);
  expect(deploy('wiki', live, 'bad')).toEqual(['wiki', 'updated', expect.stringContaining('rejected: it crashes')]);
});
