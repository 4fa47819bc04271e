/** Keys and values as lines of JSON: the format of exports, and of the store in a repository. */

export { commandsOf, partsOf } from './collectionCommands.ts';
export { bytesOfElements, type CollectionRow, isSequence } from './collectionRow.ts';
export {
  bytesOfRow,
  encodingAdvice,
  isFirst,
  jsonLineOf,
  notJson,
  parseJsonLine,
  parseRow,
  type Row,
  rowFields,
  storedKeyOf,
  toUtf8,
} from './jsonLine.ts';
export { commandBytesGoal, streamPageEntries } from './limits.ts';
export { rowsIn } from './pieceRows.ts';
export { elementOf, repeatedStreamWrite } from './streamRow.ts';
