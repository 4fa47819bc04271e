import { fullRange, type Key } from '../../../foundation/base/index.ts';
import type { IntendedElement } from '../../command/index.ts';
import { displacedKeysMax } from '../limits.ts';
import type { StateData } from '../stateData.ts';
import { sourceOfMove } from './elements.ts';

/** Returns false if the cell cannot remember the homes of two more keys. */
export function makeRoomForSwap(data: StateData): boolean {
  const hasRoom = (): boolean => data.elements.homes.size + 2 <= displacedKeysMax;
  if (!hasRoom()) releaseHomes(data);

  return hasRoom();
}

/** Gives the elements of a key to one that has none. The caller writes the head of that one, and removes the first. */
export function moveElements(data: StateData, key: Key, to: Key): void {
  const { elements } = data;
  if (makeRoomForSwap(data)) return elements.swapHomes(key, to);

  for (const [row, value] of [...elements.entries(key, fullRange)]) elements.set(to, row, value);
}

/** Executes the write intent of a transaction. */
export function fulfilElement(data: StateData, element: IntendedElement): void {
  const source = sourceOfMove(element);

  if (source === undefined) data.elements.fulfil(element);
  else moveElements(data, source, element.owner);
}

/** Returns their own homes to keys without elements, where no other collection is stored. */
function releaseHomes(data: StateData): void {
  const { homes } = data.elements;
  const hasElements = (key: Key): boolean => data.find(key)?.isPlain === false;
  for (const key of homes.displaced) {
    const tenant = homes.ownerOf(key);
    if (!hasElements(key) && !hasElements(tenant)) data.elements.swapHomes(key, tenant);
  }
}
