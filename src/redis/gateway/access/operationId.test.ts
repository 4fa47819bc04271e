import { createHash } from 'node:crypto';
import { expect, test } from 'vitest';
import { type IdSigner, operationIn, textOfOperation, unsigned } from './operationId.ts';

const signerOf = (...keys: string[]): IdSigner => ({
  signatures: (text) =>
    keys.map((key) =>
      createHash('sha256')
        .update(key + text)
        .digest('hex'),
    ),
});
const operation = { session: '1.2-ab', sequence: 17 };

test('an id is valid for its user and its operation alone, also after the key was replaced', () => {
  const id = textOfOperation(operation, 'shop', signerOf('old'));
  const signer = signerOf('new', 'old');
  expect(operationIn(id, 'shop', signer)).toEqual(operation);
  expect(operationIn(id, 'blog', signer)).toBeUndefined();
  expect(operationIn(id.replace('-17.', '-18.'), 'shop', signer)).toBeUndefined();
  expect(operationIn('1.2-ab-17', 'shop', signer)).toBeUndefined();
});

test('without users an id has no signature', () => {
  expect(textOfOperation(operation, 'default', unsigned)).toBe('1.2-ab-17');
  expect(operationIn('1.2-ab-17', 'default', unsigned)).toEqual(operation);
});
