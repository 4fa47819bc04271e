import { createHmac } from 'node:crypto';
import { existsSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import type { TLSSocket } from 'node:tls';
import { assert, failure, levelFor, type Result, splitAddress, success } from '../../../foundation/base/index.ts';
import {
  authoritiesOf,
  type Credential,
  createAuthority,
  type JoinRequest,
  keyFileName,
  listOf,
  localPassword,
  newKey,
  PeerCredential,
  type PeerKeys,
  publicKeyHashOf,
  readKeys,
  serveNewcomer,
  type Welcome,
  writeKeys,
} from '../../../foundation/security/index.ts';
import type { Log } from '../../../foundation/world/index.ts';
import type { PlatformOptions } from '../../../foundation/world/real/index.ts';
import type { RotationReport, StatusReport } from '../../../management/httpApi/index.ts';
import { hostOf, type UserDirectory } from '../../../redis/gateway/index.ts';
import { peerRefreshMs, signatureDigits } from '../core/limits.ts';
import type { CheckedOptions } from '../core/options.ts';
import type { RecordStore } from '../core/recordStore.ts';
import { SecretSeal } from '../core/secretSeal.ts';
import { AuditTrail } from './auditTrail.ts';
import { AuthorityRotation, reportOf } from './authorityRotation.ts';
import { InvitationService } from './invitationService.ts';
import { certificateNames, ownKeys } from './ownKeys.ts';
import { isExposed } from './peerRecords.ts';
import { PeerRegister } from './peerRegister.ts';
import { resealRecords } from './resealing.ts';
import { Tokens } from './tokens.ts';
import { makeUserDirectory, UserRecords } from './userRecords.ts';

/** The interface by which these services reach their running peer. */
export interface SecurityHost {
  readonly name: string;
  /** Its address for other peers. */
  readonly address: string;
  readonly log: Log;
  readonly records: RecordStore;
  /** The peers that a newcomer can call. */
  contacts(): Promise<readonly string[]>;
  status(): Promise<StatusReport>;
  /** The feature level of the system, and the names of the peers that run. */
  membership(): Promise<{ readonly level: number; readonly alive: readonly string[] }>;
  /** The level for which the folder is marked. The system has at least that one. */
  folderLevel(): number;
  onExpelled(): void;
}

/** The parts that need the records of the system. */
interface Services {
  readonly host: SecurityHost;
  readonly trail: AuditTrail;
  readonly invitations: InvitationService;
  readonly users: UserRecords;
  readonly tokens: Tokens;
  readonly register: PeerRegister;
  readonly rotation: AuthorityRotation;
  readonly timer: NodeJS.Timeout;
}

/** The credentials of a peer of a system with TLS, and its admission of peers and users. */
export class PeerSecurity {
  readonly credential: PeerCredential;
  readonly directory: UserDirectory;
  /** The folder had no keys before this start. */
  readonly isNew: boolean;
  readonly #folder: string;
  /** The hashes of the keys of the other peers of this process. */
  readonly #seats: string[] = [];
  #services: Services | undefined;
  #hasOlderPeers = false;
  #isReconciling = false;
  #isExpelled = false;

  private constructor(credential: PeerCredential, folder: string, isNew: boolean) {
    this.credential = credential;
    this.#folder = folder;
    this.isNew = isNew;
    this.directory = makeUserDirectory(credential.keys, { signatures: (text) => this.#signaturesOf(text) });
  }

  /** Undefined for a peer of a system without TLS. A failure says what to do. */
  static of(options: CheckedOptions): Result<PeerSecurity | undefined, string> {
    const isKnown = existsSync(join(options.data, keyFileName));
    const keys = ownKeys(options);
    if (!keys.ok) return keys;
    const credential = keys.value && new PeerCredential(keys.value, certificateNames(options));
    return success(credential && new PeerSecurity(credential, options.data, !isKnown));
  }

  /** The start has failed: the folder loses the keys that were made for it. */
  removeNewKeys(): void {
    if (this.isNew) rmSync(join(this.#folder, keyFileName));
    this.close();
  }

  /** For connections between peers. Newcomers are received there too. */
  get wire(): NonNullable<PlatformOptions['security']> {
    const newcomer = (socket: TLSSocket): void => {
      const host = socket.remoteAddress ?? '';
      void serveNewcomer(socket, (request) => this.#redeem(request, host));
    };
    return { credential: this.credential, newcomer };
  }

  /** From now on the records of the system can be read. */
  open(host: SecurityHost): void {
    const { credential, directory } = this;
    const { name, records } = host;
    const trail = new AuditTrail(records, name, host.log);
    directory.watch((event) => trail.note(event));
    credential.onExpelled = () => this.#onExpelled(host);

    const register = new PeerRegister(records, {
      credential,
      name,
      login: directory.hash(localPassword(credential.keys)),
      seats: this.#seats,
      save: (keys) => this.#save(keys, host.log),
      onLogins: (logins) => directory.learnOwn(logins),
      onJoined: () => directory.report({ user: '', host: hostOf(host.address), what: `peer ${name} joined` }),
    });
    const rotation = new AuthorityRotation(records, { credential, name, reseal: () => this.reseal() });
    const invitations = new InvitationService(records, credential, () => host.contacts());
    const timer = setInterval(() => void this.#reconcile(), peerRefreshMs).unref();
    this.#services = {
      host,
      trail,
      invitations,
      users: new UserRecords(directory, records),
      tokens: new Tokens(records),
      register,
      rotation,
      timer,
    };
    void this.#reconcile();
  }

  get services(): Services {
    assert(this.#services !== undefined, () => 'the records are open before the first request');
    return this.#services;
  }

  isExpelled(name: string): boolean {
    return this.#services?.register.isExpelled(name) ?? false;
  }

  /** Replaces the authority by the given one, or by a new one. Without one, an unfinished rotation just continues. */
  async rotate(given: Credential | undefined): Promise<Result<undefined, string>> {
    const { host, register, rotation } = this.services;
    if ((await host.membership()).level < levelFor.authorityRotation)
      return failure('some peers run an older version. Upgrade them first: selfman status shows the versions');

    const known = await register.reconcile();
    if (!known.ok) return known;
    if (given === undefined && known.value.current?.isResealed === false && !isExposed(known.value))
      return success(undefined);

    const next = given === undefined ? createAuthority(Date.now()) : success(given);
    return next.ok ? rotation.begin(next.value) : next;
  }

  async rotation(): Promise<Result<RotationReport, string>> {
    const { host, register } = this.services;
    const known = await register.reconcile();
    return known.ok ? success(reportOf(known.value, (await host.membership()).alive)) : known;
  }

  /** Seals all values again with the current authority. Resolves with the number of changed records. */
  async reseal(): Promise<Result<number, string>> {
    if (this.credential.keys.retired === undefined) return success(0);
    return resealRecords(this.services.host.records, new SecretSeal(this.credential));
  }

  /** Another peer of this process gets keys of its own, in its folder, unless it has some. */
  share(folder: string): void {
    const known = readKeys(folder);
    const keys = (known.ok && known.value) || { ...authoritiesOf(listOf(this.credential.keys)), key: newKey() };
    if (!known.ok || known.value === undefined) writeKeys(folder, keys);
    this.#seats.push(publicKeyHashOf(keys.key));
  }

  close(): void {
    this.credential.close();
    clearInterval(this.#services?.timer);
    this.#services?.trail.close();
    this.#services?.users.close();
  }

  async #reconcile(): Promise<void> {
    const { host, register, rotation } = this.services;
    const { level, alive } = await host.membership();
    this.#hasOlderPeers = level < levelFor.boundIds;

    const known = await register.reconcile();
    if (!known.ok || this.#isReconciling) return;

    this.#isReconciling = true;
    await rotation.reconcile(known.value, alive).finally(() => {
      this.#isReconciling = false;
    });
  }

  #signaturesOf(text: string): readonly string[] {
    // The last look at the peers may be from before a new system had its level.
    if (this.#hasOlderPeers && this.services.host.folderLevel() < levelFor.boundIds) return [];

    const sign = ({ key }: Credential): string => createHmac('sha256', key).update(`operation ${text}`).digest('hex');
    return listOf(this.credential.keys).map((authority) => sign(authority).slice(0, signatureDigits));
  }

  #save(keys: PeerKeys, log: Log): boolean {
    // A read that began before the expulsion must not remove its mark.
    if (this.#isExpelled) return false;
    try {
      writeKeys(this.#folder, keys);
      return true;
    } catch (error) {
      log.note('debug', 'folder', () => `the keys cannot be written now: ${(error as Error).message}`);
      return false;
    }
  }

  /** Marks the folder, so that the peer does not start again. */
  #onExpelled(host: SecurityHost): void {
    if (this.#isExpelled) return;
    const { keys } = this.credential;
    this.#save({ ...keys, peers: { present: [], expelled: [publicKeyHashOf(keys.key)] } }, host.log);
    this.#isExpelled = true;
    clearInterval(this.#services?.timer);
    host.onExpelled();
  }

  async #redeem(request: JoinRequest, host: string): Promise<Result<Welcome, string>> {
    if (this.#services === undefined) return failure('The peer is starting. Run the same command again');
    const redeemed = await this.#services.invitations.redeem(request);
    if (redeemed.ok) this.directory.report({ user: '', host, what: 'invitation used' });
    else this.directory.report({ user: '', host, what: 'invitation refused', kind: 'failedLogin' });

    if (!redeemed.ok) return redeemed;

    // The newcomer connects at once.
    await this.#services.register.reconcile();

    const { peers } = await this.#services.host.status();
    const atSameHost = peers.flatMap(({ name, address, status }) => {
      const at = splitAddress(address);
      return at.host === request.privateHost && status !== 'left' ? [{ name, port: at.port }] : [];
    });
    return success({ ...redeemed.value, atSameHost });
  }
}
