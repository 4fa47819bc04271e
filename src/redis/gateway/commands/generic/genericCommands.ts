import { type CommandEntry, entriesOf, noKeys, twoKeys } from '../../commandEntry.ts';
import { planMemory, planObject } from './keyInspection.ts';
import { planLcs } from './lcs.ts';
import { planRandomKey } from './randomKey.ts';
import { planSort } from './sort.ts';
import { planWait, planWaitForDisks } from './wait.ts';

const entry = entriesOf('generic');
const keyless = entriesOf('generic', noKeys);
const string = entriesOf('string');
const server = entriesOf('server');

export const genericCommands: readonly CommandEntry[] = [
  entry('sort', -2, 'write denyoom movablekeys', '1.0.0', 'Returns or stores a collection in order.', planSort),
  entry('sort_ro', -2, 'readonly movablekeys', '7.0.0', 'Returns a collection in order.', planSort),
  entry('object', -2, 'readonly', '2.2.3', 'Describes the value of a key.', planObject, [2, 2, 1]),
  server('memory', -2, 'readonly', '4.0.0', 'Returns the size of a key and its value.', planMemory, [2, 2, 1]),
  string('lcs', -3, 'readonly', '7.0.0', 'Finds the longest common subsequence of two strings.', planLcs, twoKeys),
  keyless('randomkey', 1, 'readonly', '1.0.0', 'Returns a random key.', planRandomKey),
  keyless('wait', 3, '', '3.0.0', 'Returns the number of other copies that have the earlier writes.', planWait),
  keyless('waitaof', 4, 'noscript', '7.2.0', 'Returns the copies that have the writes on disk.', planWaitForDisks),
];
