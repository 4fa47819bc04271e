// Prints: reserved, then expired
import { callable } from 'selfman/app';
import { simulateApp } from 'selfman/app/testing';

const dayMs = 86_400_000;

const Booking = callable('booking', {
  state: { status: 'free' },
  calls: {
    reserve({ state, setTimer }) {
      state.status = 'reserved';
      setTimer('expire', { afterMs: dayMs });
    },
    status: ({ state }) => state.status,
  },
  timers: {
    expire({ state }) {
      state.status = 'expired';
    },
  },
});

await simulateApp(async (app) => {
  const booking = (await app.serve(Booking)).get('a');
  await booking.reserve();
  const before = await booking.status();

  await app.advance(dayMs);
  console.log(`${before}, then ${await booking.status()}`);
});
