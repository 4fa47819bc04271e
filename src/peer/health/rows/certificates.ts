import { dayMs, givenExpiryMs, orderedExpiryMs } from '../limits.ts';
import { type Row, row } from '../row.ts';
import { dayOf } from '../words.ts';

export const certificateRows: readonly Row[] = [
  row({
    id: 'certificate/NAME',
    severity: 'warning',
    alert: { name: 'CertificateNotRenewed', afterMs: 0 },
    when: `the certificate of a domain cannot be ordered or renewed, or one that you gave expires within ${givenExpiryMs / dayMs} days`,
    nextStep: 'Check that the domain leads to port 80 of the peers, or give a new one with `selfman certificate set`.',
    source: 'certificates',
    *find(certificates, { nowMs }) {
      for (const { domain: name, problem, expiresMs, isGiven } of certificates) {
        const subject = `The certificate of ${name}`;
        const expiry = `${expiresMs > nowMs ? 'expires' : 'expired'} on ${dayOf(expiresMs)}`;
        const reason = problem?.replace(/\.$/, '');

        if (expiresMs === 0) yield { name, cause: `${subject} cannot be ordered: ${reason}` };
        else if (reason !== undefined) yield { name, cause: `${subject} cannot be renewed: ${reason}. It ${expiry}` };
        else if (expiresMs - nowMs < (isGiven ? givenExpiryMs : orderedExpiryMs))
          yield { name, cause: `${subject} ${expiry}` };
      }
    },
  }),
  row({
    id: 'certificate-expired/NAME',
    severity: 'critical',
    alert: { name: 'CertificateExpired', afterMs: 0 },
    when: 'the certificate of a domain has expired',
    nextStep: 'See `selfman certificate list`.',
    source: 'certificates',
    *find(certificates, { nowMs }) {
      for (const { domain: name, expiresMs } of certificates)
        if (expiresMs > 0 && expiresMs <= nowMs)
          yield { name, cause: `Browsers refuse ${name}, because its certificate has expired` };
    },
  }),
  row({
    id: 'authority',
    severity: 'warning',
    alert: { name: 'AuthorityExpiring', afterMs: 0 },
    when: 'the certificate of the system itself is 19 years old',
    nextStep: 'Replace it before then with `selfman ca rotate`.',
    source: 'machine',
    *find({ authorityWarning }) {
      if (authorityWarning !== undefined) yield { cause: authorityWarning };
    },
  }),
];
