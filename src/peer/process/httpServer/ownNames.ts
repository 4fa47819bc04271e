import { isLoopback } from '../../../foundation/base/index.ts';
import type { AllowedHosts } from '../../../management/httpApi/client/index.ts';
import type { CheckedOptions } from '../core/options.ts';

/** The host names that requests to a peer with these options may use. */
export function ownNames({ http, listen, advertise, host }: CheckedOptions): AllowedHosts {
  const told = ['localhost', http?.host ?? '', listen.host, advertise?.host ?? '', host].map((name) =>
    name.toLowerCase(),
  );
  return { told: new Set(told), isOpen: http !== undefined && !isLoopback(http.host) };
}
