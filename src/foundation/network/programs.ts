import { fileURLToPath } from 'node:url';

// The same paths lead there from the source, the build and the bundle.
export const forwarderProgram: string = fileURLToPath(
  new URL('../../../dist/foundation/network/forwarderMain.js', import.meta.url),
);
export const busySenderProgram: string = fileURLToPath(
  new URL('../../../dist/foundation/network/busy/senderMain.js', import.meta.url),
);
