import { failure } from '../../foundation/base/index.ts';
import { examineFolder } from '../../peer/process/index.ts';

// Forked by `doctor`: checks the folder in its argument, sends the report to its parent and exits.
const path = process.argv[2] ?? '';
// The parent takes an exit without a message for a damaged engine, so other errors are sent as messages.
const examined = await examineFolder(path).catch((error: Error) => failure(`${path} cannot be read: ${error.message}`));
process.send?.(examined, () => process.disconnect?.());
