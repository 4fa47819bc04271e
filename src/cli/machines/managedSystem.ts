import { randomBytes } from 'node:crypto';
import { hostname } from 'node:os';
import { splitAddress } from '../../foundation/base/index.ts';
import { parseLogin } from '../../foundation/security/index.ts';
import type { DataReport, StatusReport } from '../../management/httpApi/index.ts';
import { chooseContext, chosenContextName } from '../connection/chosenContext.ts';
import { fetchJson, fetchText, type PeerFlags } from '../connection/httpClient.ts';
import { dataDefault } from '../connection/localPeers.ts';
import type { SshRoute } from '../connection/sshForwarding.ts';
import { readLogin, type StoredLogin, storeLogin } from '../connection/storedLogin.ts';
import { tokenVariable } from '../contexts/contextOption.ts';
import { Exit } from '../core/exit.ts';
import { loginScript } from './peerScripts.ts';
import type { RemoteShell } from './remoteShell.ts';

/** The system of the chosen context, which need not exist yet, and the ways to its machines. */
export class ManagedSystem {
  readonly context = chosenContextName();
  /** The flags with which other commands reach it. */
  readonly flags: PeerFlags = { data: dataDefault };

  constructor() {
    if (process.env[tokenVariable])
      throw new Exit(2, `A token cannot add, replace or remove machines. Unset ${tokenVariable}, and use a login.`);

    // Peers on this machine belong to another system.
    chooseContext({ name: this.context, source: 'The command' });
  }

  get hasLogin(): boolean {
    return readLogin(this.context) !== undefined;
  }

  status(): Promise<StatusReport> {
    return fetchJson('/status?all', this.flags);
  }

  data(): Promise<readonly DataReport[]> {
    return fetchJson('/app-data', this.flags);
  }

  async invitation(): Promise<string> {
    const response = await fetchText('/invitations', this.flags, 'POST');

    return (await response.text()).trim();
  }

  /** Adds an admin on the machine of a peer, and stores its login. SSH has authenticated that machine. */
  async logIn(
    shell: RemoteShell,
    http: string,
    route: SshRoute,
  ): Promise<{ readonly user: string; readonly file: string }> {
    const output = await shell.read(loginScript(newUserName()));
    const authority = /-----BEGIN CERTIFICATE-----[^-]+-----END CERTIFICATE-----\n/.exec(output)?.[0];
    const line = parseLogin(/selfman login (\S+)/.exec(output)?.[1] ?? '');
    if (authority === undefined || !line.ok) throw new Exit(1, `${shell.label}: Its peer has printed no login.`);

    const { user, password } = line.value;
    const login = withMachine({ user, password, authority, contacts: [] }, http, route);
    return { user, file: storeLogin(login, this.context) };
  }

  /** `http`, here and below: the HTTP address of a peer. */
  routeTo(http: string): SshRoute | undefined {
    return new Map(Object.entries(this.#login.ssh ?? {})).get(splitAddress(http).host);
  }

  addRoute(http: string, route: SshRoute): void {
    storeLogin(withMachine(this.#login, http, route), this.context);
  }

  /**
   * `others`: the addresses of the remaining peers, for a login that knows none of them. The route stays, so that a
   * later command can delete what is left on the machine.
   */
  removeContact(http: string, others: readonly string[]): void {
    const login = this.#login;
    const contacts = login.contacts.filter((one) => one !== http);

    storeLogin({ ...login, contacts: contacts.length > 0 ? contacts : others }, this.context);
  }

  get #login(): StoredLogin {
    const login = readLogin(this.context);
    if (login === undefined) throw new Exit(1, `The login of the context ${this.context} was removed meanwhile.`);

    return login;
  }
}

function withMachine(login: StoredLogin, http: string, route: SshRoute): StoredLogin {
  const contacts = [...new Set([...login.contacts, http])];

  return { ...login, contacts, ssh: { ...login.ssh, [splitAddress(http).host]: route } };
}

/** An existing user would lose its password, so the name has a random end. */
function newUserName(): string {
  const machine = /^[\w-]{1,24}/.exec(hostname())?.[0] ?? 'admin';

  return `${machine}-${randomBytes(3).toString('hex')}`;
}
