import { mkdirSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { seatFolder, writeNote } from '../../folder/index.ts';
import { checkOptions, type PeerOptions } from '../core/options.ts';
import { planThreads } from './threadPlan.ts';

let data: string;

beforeEach(() => {
  data = mkdtempSync(join(tmpdir(), 'selfman-seats-'));
});

afterEach(() => rmSync(data, { recursive: true }));

/** The peer threads that start beside the first peer, as `a/2 7501 6501`, or the error. */
function planned(seats: number, more: Partial<PeerOptions> = {}): string | string[] {
  const checked = checkOptions({ name: 'a', data, seats, listen: '127.0.0.1:7401', redis: '127.0.0.1:6401', ...more });
  if (!checked.ok) return checked.error;
  const plan = planThreads(checked.value);
  if (!plan.ok) return plan.error;
  return plan.value.map(({ name, listen, redis }) => `${name} ${listen.port} ${redis?.port}`);
}

function wasThere(seat: number, hasLeft = false): void {
  const folder = seatFolder(data, seat);
  mkdirSync(folder, { recursive: true });
  const note = { name: `a/${seat}`, processId: 1, address: '', redis: '', http: '', hasLeft };
  writeNote(folder, note, { note: (_level, _topic, text) => expect.unreachable(text()) });
}

test('the number of seats includes the first peer', () => {
  expect(planned(1)).toEqual([]);
  expect(planned(3)).toEqual(['a/2 7501 6501', 'a/3 7601 6601']);
});

test('port 0 takes a free port for each peer thread', () => {
  expect(planned(2, { listen: '127.0.0.1:0' })).toEqual(['a/2 0 6501']);
});

test('existing peer threads are started first, then new ones up to the number', () => {
  wasThere(3);
  expect(planned(2)).toEqual(['a/3 7601 6601']);
  expect(planned(3)).toEqual(['a/2 7501 6501', 'a/3 7601 6601']);
});

test('a number lower than that of the existing peers is rejected', () => {
  wasThere(2);
  wasThere(3);
  expect(planned(2, { http: '127.0.0.1:8401' })).toBe(
    `${data} has 3 peers. With the option \`seats\` at 2, a/3 would not start. Set it to 3. To remove peers for good, run selfman leave a/3 --http 127.0.0.1:8601 after the start.`,
  );
  expect(planned(2, { http: '127.0.0.1:0' })).toMatch(/ selfman leave a\/3 --http ADDRESS after/);
});

test('the number of a peer thread that left is not reused until its folder is deleted', () => {
  wasThere(2, true);
  expect(planned(1)).toEqual([]);
  expect(planned(2)).toEqual(['a/3 7601 6601']);
  expect(planned(8)).toBe(
    `Folders of peers that have left, below ${data}/seats, leave no room for 8 peers. Delete them.`,
  );
});

test('the folder of a peer thread that never listened does not count, and is reused', () => {
  mkdirSync(seatFolder(data, 2), { recursive: true });
  expect(planned(1)).toEqual([]);
  expect(planned(2)).toEqual(['a/2 7501 6501']);
});

test('invalid numbers and ports are rejected with an explanation', () => {
  expect(planned(0)).toBe('Invalid option `seats`: 0. Use at least 1.');
  expect(planned(9)).toContain('9. Use at most 8');
  expect(planned(1.5)).toBe('Invalid option `seats`: 1.5. Use a whole number.');
  expect(planned(3, { listen: '127.0.0.1:65400' })).toBe(
    'A peer thread of a would need port 65600. Use lower ports: the maximum is 65535.',
  );
});

test('ports that two peers of the process would share are rejected', () => {
  expect(planned(2, { http: '127.0.0.1:7501' })).toMatch(
    /^Two peers of this process would listen at 127\.0\.0\.1:7501/,
  );
});

test('the names of peer threads begin with the name in the folder, not with a name given later', () => {
  const note = { name: 'first', processId: 1, address: '', redis: '', http: '', hasLeft: false };
  writeNote(data, note, { note: (_level, _topic, text) => expect.unreachable(text()) });
  expect(planned(2)).toEqual(['first/2 7501 6501']);
});
