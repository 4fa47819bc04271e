/** The machine below a peer: its self-test, the age of its software, and its patches. */

export { MachineUpdates } from './machineUpdates.ts';
