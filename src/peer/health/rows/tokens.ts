import { dayMs, tokenExpiryMs } from '../limits.ts';
import { type Row, row } from '../row.ts';
import { dayOf } from '../words.ts';

const days = tokenExpiryMs / dayMs;

export const tokenRows: readonly Row[] = [
  row({
    id: 'token/NAME',
    severity: 'warning',
    alert: { name: 'TokenExpiring', afterMs: 0 },
    when: `a token that was made for more than ${2 * days} days expires within ${days} days, or has expired in the last ${days}`,
    nextStep: 'Give CI a new one from `selfman token create`, and run `selfman token revoke NAME`.',
    source: 'tokens',
    *find(tokens, { nowMs }) {
      for (const { name, createdMs, expiresMs } of tokens) {
        const isLongLived = expiresMs - createdMs > 2 * tokenExpiryMs;
        if (!isLongLived || Math.abs(expiresMs - nowMs) > tokenExpiryMs) continue;

        yield { name, cause: `The token ${name} ${expiresMs > nowMs ? 'expires' : 'expired'} on ${dayOf(expiresMs)}` };
      }
    },
  }),
];
