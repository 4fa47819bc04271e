import { createHmac } from 'node:crypto';
import { resolve } from 'node:path';
import { idOfAuthority, type PeerCredential } from '../../../foundation/security/index.ts';
import type { StoreUsers } from '../../../redis/gateway/index.ts';
import { signatureDigits } from '../core/limits.ts';
import type { CheckedOptions } from '../core/options.ts';
import { SecretSeal } from '../core/secretSeal.ts';
import { HostRunner } from './hostRunner.ts';
import { ImageUploads } from './imageUploads.ts';
import { OwnAddresses } from './ownAddresses.ts';

type RuntimeOptions = Pick<
  CheckedOptions,
  'data' | 'hosts' | 'ingress' | 'trustedProxies' | 'listen' | 'advertise' | 'publicAddresses'
>;

/** The parts of hosting that the components of a peer need at their start: the runner and the users of stores. */
export class AppRuntime {
  /** Missing if this peer runs no applications. */
  readonly runner: HostRunner | undefined;
  readonly folder: string;
  readonly ingress: CheckedOptions['ingress'];
  readonly addresses: OwnAddresses;
  readonly uploads: ImageUploads;
  readonly seal: SecretSeal;
  readonly isSecured: boolean;
  /** The passwords of stores derive from it. Empty until it was read from the records. */
  deployKey = '';
  /** The address at which instances on this machine reach their stores. */
  redis = '';

  /** `credential`: undefined in a system without TLS. */
  constructor(
    { data, hosts, ingress, trustedProxies, listen, advertise, publicAddresses }: RuntimeOptions,
    credential: PeerCredential | undefined,
  ) {
    this.folder = resolve(data, 'apps');
    this.uploads = new ImageUploads(this.folder);
    this.ingress = ingress;
    this.addresses = new OwnAddresses({ hosts, ingress, publicAddresses });
    this.isSecured = credential !== undefined;
    this.seal = new SecretSeal(credential);
    if (!hosts) return;

    const settings = {
      folder: this.folder,
      ingress,
      trustedProxies,
      relayHost: listen.host,
      keys: credential === undefined ? '' : resolve(data),
    };

    const storeUrl = (app: string, service: string): string | undefined => this.storeUrl(app, service);
    const { seal, addresses } = this;
    const runner = new HostRunner({ settings, seal, addresses, advertisedHost: advertise?.host, storeUrl });
    if (credential !== undefined)
      credential.onChange = (admission) =>
        runner.secure({ admission, authority: idOfAuthority(credential.keys.authority) });

    this.runner = runner;
  }

  /** Returns the address of a store with its password; undefined until this peer knows that. */
  storeUrl(app: string, service: string): string | undefined {
    if (this.deployKey === '') return undefined;

    const user = `${app}.${service}`;
    return `redis://${user}:${this.#passwordOf(user)}@${this.redis}`;
  }

  /** The users of the stores of applications. Every peer knows their passwords. */
  readonly stores: StoreUsers = {
    accepts: (user, password) => this.deployKey !== '' && user.includes('.') && password === this.#passwordOf(user),
    // No user has a space in its name, so a signature is no password.
    signatures: (text) => [this.#passwordOf(`operation ${text}`).slice(0, signatureDigits)],
  };

  #passwordOf(user: string): string {
    return createHmac('sha256', this.deployKey).update(user).digest('hex');
  }
}
