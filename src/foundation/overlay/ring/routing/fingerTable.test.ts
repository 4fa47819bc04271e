import { expect, test } from 'vitest';
import { keyOfBytes } from '../../../base/index.ts';
import type { Contact } from '../contact.ts';
import { FingerTable } from './fingerTable.ts';

const at = (place: number): Contact => ({ id: keyOfBytes(Uint8Array.of(place)), address: `p${place}:7000` });

function pointing(): FingerTable {
  const fingerTable = new FingerTable(at(100), 2);
  fingerTable.learn(0, at(120), at(110));
  return fingerTable;
}

test("a pointer's peer holds the keys that it claims", () => {
  const fingerTable = pointing();
  fingerTable.learnBefore('p120:7000', at(115).id);
  expect(fingerTable.holderOf(at(118).id)).toEqual(at(120));
  expect(fingerTable.holderOf(at(112).id)).toBeUndefined();
});

test("a peer that also claims this peer's position speaks of a ring without it, and is not believed", () => {
  const fingerTable = pointing();
  fingerTable.learnBefore('p120:7000', at(115).id);
  fingerTable.learnBefore('p120:7000', at(130).id);
  expect(fingerTable.holderOf(at(200).id)).toBeUndefined();
  expect(fingerTable.holderOf(at(118).id)).toBeUndefined();
  fingerTable.learnBefore('p120:7000', at(100).id);
  expect(fingerTable.holderOf(at(101).id)).toEqual(at(120));
});

test("the claim of a pointer's peer is dropped when it turns out to be outdated", () => {
  const fingerTable = pointing();
  fingerTable.learnBefore('p120:7000', at(115).id);
  fingerTable.doubt('p120:7000');
  expect(fingerTable.holderOf(at(118).id)).toBeUndefined();
});
