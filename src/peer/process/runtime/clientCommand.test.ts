import { expect, test } from 'vitest';
import { terminalInputBytesMax, unreadInputsMax } from '../core/limits.ts';
import { ClientCommand } from './clientCommand.ts';

function commandWith(terminal?) {
  const sent = [];
  const client = { left: new AbortController().signal, terminal };

  return { sent, command: new ClientCommand('shop', 'one', client, (message) => sent.push(message)) };
}

test('the runner gets no more input than a command reads', async () => {
  const { command, sent } = commandWith();
  const [first, ...others] = Array.from({ length: unreadInputsMax }, () => command.read(Buffer.from('a')));

  expect(await command.read(Buffer.from('b'))).toBe('busy');
  expect(sent).toHaveLength(unreadInputsMax);

  command.onReport({ hasRead: true });
  expect(await first).toBe('read');

  const last = command.read(Buffer.from('b'));
  command.onReport({ code: 0 });
  expect(new Set(await Promise.all([...others, last]))).toEqual(new Set(['ended']));
});

test('the input of a terminal has a limit', async () => {
  const { command, sent } = commandWith({ columns: 80, rows: 24, type: 'xterm' });

  expect(await command.read(new Uint8Array(terminalInputBytesMax + 1))).toBe('too much');
  expect(sent).toEqual([]);
  command.onReport({ code: 0 });
});
