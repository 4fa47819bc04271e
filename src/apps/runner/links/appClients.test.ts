import { expect, test, vi } from 'vitest';
import { AppClients } from './appClients.ts';

const inPhase = (phase) => [{ app: 'shop', afterMs: 0, phase }];

test('an application is unused only without open clients', () => {
  const clients = new AppClients();
  clients.follow(inPhase(undefined));

  const end = clients.begin('shop');
  expect(clients.report).toBeUndefined();

  end();
  expect(clients.report).toEqual({ shop: 'unused' });
});

test('SLEEP-1: a client that came just before the hold keeps the application awake', () => {
  const clients = new AppClients();
  clients.follow(inPhase(undefined));

  clients.begin('shop');
  clients.follow(inPhase('closing'));

  expect(clients.report).toEqual({ shop: 'wanted' });
});

test('SLEEP-1: a later client is held, and reported once', () => {
  const onChange = vi.fn();
  const clients = new AppClients(onChange);
  clients.follow(inPhase('closing'));
  expect(clients.report).toEqual({ shop: 'held' });

  clients.begin('shop');
  clients.begin('shop');
  expect([clients.isHeld('shop'), clients.report]).toEqual([true, { shop: 'wanted' }]);
  expect(onChange).toHaveBeenCalledOnce();

  clients.follow(inPhase('waking'));
  expect([clients.isHeld('shop'), clients.mustWait('shop', performance.now())]).toEqual([false, true]);
});
