// An application with accounts as components, and a cache. Each path is a call, with its arguments as further segments.
import { createServer } from 'node:http';
import { setTimeout as delay } from 'node:timers/promises';
import { callable, openApp } from 'selfman/app';
import { connect } from 'selfman/client';
import { event } from 'selfman/component';

const Account = callable('account', {
  state: { balance: 100 },
  events: { changed: event<number>() },
  calls: {
    pay({ state, send, emit }, to: string, amount: string): void {
      state.balance -= Number(amount);
      send(Account, to).credit(amount);
      emit.changed(state.balance);
    },
    credit({ state }, amount: string): void {
      state.balance += Number(amount);
    },
    /** It commits only when it runs again, after a restore has interrupted it. */
    async double({ state, signal }): Promise<number> {
      if (state.balance < 80) await delay(25_000, undefined, { signal });
      return (state.balance *= 2);
    },
    balance: ({ state }) => state.balance,
  },
});

const app = await openApp((await connect(process.env['REDIS_URL'])).store);
const accounts = await app.serve(Account);

/** Returns what a subscription gets at once after a cursor, and its next cursor. */
async function follow(name: string, after?: string): Promise<unknown> {
  const seen: unknown[] = [];
  const end = await accounts.subscribe(
    name,
    { changed: (balance) => seen.push(balance) },
    { after, onMissed: () => seen.push('missed') },
  );
  end();
  return { seen, cursor: end.cursor };
}

createServer(async (request, response) => {
  const [, name = '', method = 'balance', ...args] = request.url!.split('/');
  const result = method === 'follow' ? follow(name, args[0]) : accounts.get(name)[method](...args);
  response.end(JSON.stringify(await result.catch(String)));
}).listen(Number(process.env['PORT']), process.env['HOST']);

process.once('SIGTERM', () => app.close().then(() => process.exit()));
