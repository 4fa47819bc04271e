import { duration, size } from '../../../../management/autopilot/document/index.ts';
import { instancesMax, releaseWatchMs, startMsMost, stopMsMost } from '../../index.ts';
import { type Count, kindOf } from '../../service/index.ts';
import type { Value } from '../appDocument.ts';
import { parseComposeTime } from '../composeTime.ts';
import type { Advice, OpenService } from '../fieldRow.ts';
import type { FieldValue } from '../fieldValue.ts';
import {
  goalMsMax,
  goalMsMin,
  keepLimitBytesMax,
  keepLimitBytesMin,
  memoryBytesMax,
  memoryBytesMin,
} from '../limits.ts';
import { readWords } from './containerFields.ts';
import { amountInto, commandInto, wordInto } from './singleValues.ts';

export const memorySize = size({ min: memoryBytesMin, max: memoryBytesMax });
export const keepSize = size({ min: keepLimitBytesMin, max: keepLimitBytesMax });
export const stopTime = duration({ min: 0, max: stopMsMost }, 's');
export const startTime = duration({ min: 1_000, max: startMsMost }, 's');
export const healthyTime = duration({ min: 0, max: releaseWatchMs }, 's');
const goalTime = duration({ min: goalMsMin, max: goalMsMax }, 's');

export const countAdvice = `Use a number such as 3 or a range such as 2-10, from 1 to ${instancesMax}.`;

/** A number such as `3`, or a range such as `2-10`. */
export function parseCount(text: string): Count | undefined {
  const [, min = '', max = min] = /^(\d{1,4})(?:\s*-\s*(\d{1,4}))?$/.exec(text) ?? [];
  const count = { min: Number(min), max: Number(max) };
  return count.min >= 1 && count.min <= count.max && count.max <= instancesMax ? count : undefined;
}

export function readInstances({ text = '' }: Value, service: OpenService): Advice {
  const count = parseCount(text);
  if (count === undefined) return countAdvice;

  service.instances = count;
  return undefined;
}

export function readGoal({ text = '' }: Value, service: OpenService): Advice {
  const ms = goalTime.parse(text.replace(/^p99\s*<=?\s*/i, ''));
  if (ms === undefined) return 'Use a time that 99 % of the answers keep, such as p99 < 250 ms.';

  service.goalMs = Number(ms);
  return undefined;
}

/** A Compose file may also write it like its other times. */
export function readStartTimeout(value: FieldValue, service: OpenService): Advice {
  const ms = value.format === 'compose' ? parseComposeTime(value.text ?? '') : undefined;
  if (ms === undefined || ms > startMsMost) return amountInto('startMs', startTime)(value, service);

  service.startMs = ms;
  return undefined;
}

export function readCommand(value: Value, service: OpenService): Advice {
  return service.container ? readWords(value, service.container) : commandInto('command')(value, service);
}

export function readIsolation(value: Value, service: OpenService): Advice {
  if (kindOf(service) === 'container') return 'A container is always isolated. Remove the line.';

  return wordInto('isolation', 'none')(value, service);
}
