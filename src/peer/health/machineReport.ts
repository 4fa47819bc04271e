import { type Bytes, encode, f64, list, oneOf, optional, parse, record, text } from '../../foundation/base/index.ts';
import { cpuShareOf } from './intervals.ts';
import { machineConditionsMax } from './limits.ts';
import type { MachineReport, MachineState } from './observation.ts';
import { conditionsOfMachine } from './table.ts';

/** A condition travels with its texts, so that a peer can show the kinds of a newer one. */
const condition = record({
  id: text,
  kind: text,
  subject: text,
  app: optional(text),
  severity: oneOf(['critical', 'warning', 'info']),
  cause: text,
  nextStep: text,
});
const format = record({
  cpu: optional(f64),
  forwarders: list(text),
  undelivered: list(text),
  conditions: list(condition),
});

export function machineReportOf(machine: MachineState): MachineReport {
  return {
    cpu: cpuShareOf(machine.intervals),
    forwarders: [...new Set(machine.forwarded.map(({ via }) => via))],
    undelivered: machine.undelivered.map(({ receiver }) => receiver),
    conditions: conditionsOfMachine(machine).slice(0, machineConditionsMax),
  };
}

export function encodeMachineReport({ cpu, conditions, ...lists }: MachineReport): Bytes {
  return encode(format, { ...lists, cpu, conditions: conditions.map((one) => ({ ...one, app: one.app })) });
}

/** Returns undefined if the bytes are no report. */
export function parseMachineReport(bytes: Bytes | undefined): MachineReport | undefined {
  const report = bytes && parse(format, bytes);
  return report?.ok ? report.value : undefined;
}
