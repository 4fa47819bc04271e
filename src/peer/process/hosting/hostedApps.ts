import { createHmac } from 'node:crypto';
import { rmSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { failure, type Result, success } from '../../../base/index.ts';
import { isReservedCell } from '../../../cell/index.ts';
import type { StoreUsers } from '../../../gateway/index.ts';
import { type JobStatus, type Runner, type RunnerReport, unusedText } from '../../../hosting/index.ts';
import type { AppReport } from '../../../httpApi/index.ts';
import { idOfAuthority, type PeerCredential } from '../../../security/index.ts';
import type { Log } from '../../../world/index.ts';
import { deployKeyFile } from '../../folder/index.ts';
import { keyLookMs } from '../limits.ts';
import type { CheckedOptions } from '../options.ts';
import type { Hands } from '../root.ts';
import { AppAdmin, type Deployment } from './appAdmin.ts';
import { appReports } from './appReports.ts';
import { AppStore } from './appStore.ts';
import { CertificateDuty } from './certificates/certificateDuty.ts';
import { CertificateRecords } from './certificates/certificateRecords.ts';
import { HostRunner } from './hostRunner.ts';
import type { InstanceLogs } from './instanceLogs.ts';
import { unreachable } from './recordScan.ts';
import { buildRelease } from './releaseBuild.ts';
import type { Client } from './runnerProcess.ts';
import { SecretSeal } from './secretSeal.ts';

const absent = 'the peer is starting';

/** The applications, as one peer runs them and shows them to operators. */
export class HostedApps {
  readonly #runner: HostRunner | undefined;
  readonly #folder: string;
  readonly #seal: SecretSeal;
  readonly #isSecured: boolean;
  #store: AppStore | undefined;
  #admin: AppAdmin | undefined;
  #certificates: CertificateRecords | undefined;
  #duty: CertificateDuty | undefined;
  #hands: Hands | undefined;
  #isOver = false;
  /** From the records: what programs must know to deploy, and the source of the passwords of stores. */
  #key = '';
  #redis = '';

  /** `credential`: undefined in a system without TLS. */
  constructor(
    { data, hosts, ingress, trustedProxies, listen, advertise }: CheckedOptions,
    credential: PeerCredential | undefined,
  ) {
    this.#folder = resolve(data, 'apps');
    this.#isSecured = credential !== undefined;
    this.#seal = new SecretSeal(credential);
    if (!hosts) return;
    const settings = {
      folder: this.#folder,
      ingress,
      trustedProxies,
      relayHost: listen.host,
      keys: credential === undefined ? '' : resolve(data),
    };
    const storeUrl = (app: string, service: string): string => {
      const user = `${app}.${service}`;
      return `redis://${user}:${this.#passwordOf(user)}@${this.#redis}`;
    };
    const runner = new HostRunner({ settings, seal: this.#seal, advertisedHost: advertise?.host, storeUrl });
    if (credential !== undefined)
      credential.onChange = (admission) =>
        runner.secure({ admission, authority: idOfAuthority(credential.keys.authority) });
    this.#runner = runner;
  }

  get runner(): Runner | undefined {
    return this.#runner;
  }

  /** The users of the stores of applications. Every peer knows their passwords. */
  readonly stores: StoreUsers = {
    accepts: (user, password) => this.#key !== '' && user.includes('.') && password === this.#passwordOf(user),
  };

  #passwordOf(user: string): string {
    return createHmac('sha256', this.#key).update(user).digest('hex');
  }

  /** From now on the records of the system can be read. `redis`: where instances on this machine reach their stores. */
  open(hands: Hands, redis: string, log: Log): void {
    this.#hands = hands;
    this.#redis = redis.replace(/^(0\.0\.0\.0|\[::\]):/, '127.0.0.1:');
    this.#store = new AppStore(hands.records, async () => (await hands.report()).view);
    this.#admin = new AppAdmin(this.#store, this.#seal, () => hands.apps.look());
    this.#runner?.open(this.#store, log);
    this.#certificates = new CertificateRecords(hands.records, this.#seal);
    if (this.#runner === undefined) return;
    void this.#learnKey(this.#store);
    this.#duty = new CertificateDuty({
      records: this.#certificates,
      log,
      apps: () => this.#store!.apps(),
      isManager: async () =>
        (await hands.report()).replicas.some((one) => isReservedCell(one) && one.role === 'leader'),
      use: (certificates, challenges) => this.#runner!.secure({ certificates, challenges }),
    });
  }

  /** Returns what this peer runs, and the jobs of all applications as it last read them. */
  async metrics(): Promise<Pick<RunnerReport, 'instances' | 'traffic'> & { readonly jobs: readonly JobStatus[] }> {
    if (this.#runner === undefined) return { instances: [], traffic: [], jobs: [] };
    return { ...this.#runner.report, jobs: (await this.#hands?.apps.jobs()) ?? [] };
  }

  /** Missing while the peer starts. */
  get admin(): AppAdmin | undefined {
    return this.#admin;
  }

  /** Missing while the peer starts. */
  get certificates(): CertificateRecords | undefined {
    return this.#certificates;
  }

  /** All applications with what runs of them. */
  async list(): Promise<Result<readonly AppReport[], string>> {
    if (this.#store === undefined) return failure(absent);
    const [apps, placements, hosts, figures] = await Promise.all([
      ...([this.#store.apps(), this.#store.placements(), this.#store.hosts()] as const),
      this.#runner === undefined ? [] : this.#hands!.apps.figures(),
    ]);
    if (apps === undefined || placements === undefined || hosts === undefined) return failure(unreachable);
    return success(appReports({ apps, placements, hosts, figures }));
  }

  /** Builds the files, if `build` says how, and deploys them. Returns the number of the release. */
  async deploy(
    name: string,
    { build, ...deployment }: Deployment & { readonly build: string },
    client: Client,
  ): Promise<Result<number, string>> {
    if (this.#admin === undefined) return failure(absent);
    const unused = await this.#admin.checkSecrets(name, deployment.plan);
    if (!unused.ok) return unused;
    if (unused.value.length > 0) {
      const line = `${unusedText(unused.value)}\n`;
      await client.print({ bytes: Buffer.from(line).toString('base64'), isError: false });
    }
    if (build === '') return this.#admin.deploy(name, deployment);
    if (this.#runner === undefined) return failure('this peer runs no applications: deploy through another one');
    try {
      const packed = await buildRelease(this.#runner, this.#folder, { ...deployment, app: name, build }, client);
      if (client.left.aborted) return failure('the client has left');
      return await this.#admin.deploy(name, { ...deployment, packed });
    } catch (error) {
      return failure((error as Error).message);
    }
  }

  /** Whether the commands of an application can read what its peer can. */
  async isOpen(name: string): Promise<boolean> {
    const found = await this.#admin?.commandFor(name, '');
    return found?.ok === true && found.value.isolation === 'none';
  }

  /** Runs a command with the files and settings of an application. Returns its exit code. */
  async run(name: string, command: string, client: Client): Promise<Result<number, string>> {
    if (this.#admin === undefined) return failure(absent);
    if (this.#runner === undefined) return failure('this peer runs no applications: ask another one');
    const assignment = await this.#admin.commandFor(name, command);
    if (!assignment.ok) return assignment;
    try {
      return success(await this.#runner.run(assignment.value, client));
    } catch (error) {
      return failure((error as Error).message);
    }
  }

  /** Sends input to a command of an operator. See `RunnerProcess.read`. */
  read(id: string, bytes: Uint8Array): Promise<boolean> {
    return this.#runner?.read(id, bytes) ?? Promise.resolve(false);
  }

  /** Missing if this peer runs no applications. */
  get logs(): InstanceLogs | undefined {
    return this.#runner?.logs;
  }

  /** Returns why a program with this deploy key may change nothing; undefined if it may, as with passwords. */
  async refusalOf(key: string | undefined): Promise<{ readonly text: string; readonly status: 403 | 503 } | undefined> {
    if (this.#isSecured) return undefined;
    const known = this.#key || (await this.#store?.deployKey());
    if (known === undefined) return { text: `Nothing was changed: ${unreachable}.\n`, status: 503 };
    const advice = 'run this on the machine of a peer, as the user of that peer, with its folder as --data';
    return key === known ? undefined : { text: `Nothing was changed: ${advice}.\n`, status: 403 };
  }

  /** The instances of this peer run elsewhere first, if others can take them. */
  async leave(): Promise<void> {
    this.#isOver = true;
    this.#duty?.stop();
    if (this.#runner === undefined || this.#hands === undefined) return;
    await this.#hands.apps.leave();
    this.#runner.stop();
  }

  /** Also writes down what commands on this machine need to deploy. Only the user of the peer may read it. */
  async #learnKey(store: AppStore): Promise<void> {
    for (let key = await store.deployKey(); ; key = await store.deployKey()) {
      if (key !== undefined) {
        this.#key = key;
        if (this.#isSecured) return;
        const file = join(this.#folder, '..', deployKeyFile);
        rmSync(file, { force: true });
        writeFileSync(file, key, { mode: 0o600 });
        return;
      }
      if (this.#isOver) return;
      await pause(keyLookMs, undefined, { ref: false });
    }
  }
}
