import {
  type Address,
  type App,
  droppedAddresses,
  isOnlyReceiverOf,
  newApp,
  type Owner,
  ownerAt,
  ownersOf,
  recipientsOf,
  releaseOf,
  textOfAddress,
  withTransfer,
} from '../../../apps/hosting/index.ts';
import { failure, type Result, success } from '../../../foundation/base/index.ts';
import type { DomainReport } from '../../../management/httpApi/index.ts';
import { unreachable } from '../core/recordStore.ts';
import type { AppStore } from '../runtime/index.ts';

/** The operations of operators on the owners of domains. */
export class DomainAdmin {
  readonly #store: AppStore;
  readonly #changed: () => void;

  /** `changed` makes the peer reconcile the applications at once. */
  constructor(store: AppStore, changed: () => void) {
    this.#store = store;
    this.#changed = changed;
  }

  async list(): Promise<Result<readonly DomainReport[], string>> {
    const apps = await this.#store.apps();
    if (apps === undefined) return failure(unreachable);

    const recipients = recipientsOf(apps);
    const reports = ownersOf(apps).map((owner) => reportOf(owner, recipients));
    const inherited = apps
      .flatMap(inheritedReportsOf)
      .filter((one) => reports.every(({ address }) => address !== one.address));

    return success([...reports, ...inherited].sort((a, b) => a.address.localeCompare(b.address)));
  }

  /** Says why these addresses may take a name from another application: an inherited one, or that below the base domain. */
  async takenByName(name: string, addresses: readonly Address[]): Promise<string | undefined> {
    const apps = await this.#store.apps();
    if (apps === undefined) return unreachable;

    const owners = ownersOf(apps);
    for (const address of addresses.filter((one) => ownerAt(owners, one) === undefined)) {
      const other = apps.find((app) => app.name !== name && address.domain.startsWith(`${app.name}.`));
      if (other !== undefined) return `${address.domain} is named after another application. Deploy it once as a user`;
    }

    return undefined;
  }

  /** Names the addresses that applications lose if those of a backup replace them. */
  async restoreWarnings(saved: readonly App[]): Promise<readonly string[]> {
    const present = saved.length === 0 ? [] : ((await this.#store.apps()) ?? []);

    return saved.flatMap((next) => {
      const app = present.find(({ name }) => name === next.name);
      if (app === undefined) return [];

      const dropped = droppedAddresses(app, releaseOf(next, next.live) ?? { services: [] });

      return dropped.length === 0 ? [] : `Warning: the restored ${app.name} no longer serves ${dropped.join(', ')}.`;
    });
  }

  /** The receiver need not exist yet, because its first deployment may need the address. */
  async transfer(address: Address, receiver: string): Promise<Result<DomainReport, string>> {
    let others: readonly App[] = [];
    let takenFrom: string | undefined;
    const done = await this.#store.changeAmongAll(receiver, (known, apps) => {
      const next = withTransfer(known ?? newApp(receiver), address, apps);
      if (!next.ok) throw new Error(next.error);

      takenFrom = ownerAt(recipientsOf(apps), address)?.app;
      others = apps.filter(({ name }) => name !== receiver);
      return next.value;
    });
    if (!done.ok) return done;

    const formerOwner = ownerAt(ownersOf(others), address);
    const former = others.find(({ name }) => name === formerOwner?.app);
    if (former !== undefined && isOnlyReceiverOf(former, address))
      await this.#store.change(former.name, (app) => (app && isOnlyReceiverOf(app, address) ? undefined : app));

    this.#changed();
    const report = reportOf({ ...address, app: receiver }, recipientsOf([...others, done.value!]));
    return success({ ...report, ...(takenFrom !== undefined && takenFrom !== receiver && { takenFrom }) });
  }
}

function inheritedReportsOf(app: App): readonly DomainReport[] {
  const names = releaseOf(app, app.live)?.inheritedNames ?? [];

  return names.map((address) => ({ address, owner: app.name, servedBy: app.name, isInherited: true }));
}

function reportOf(owner: Owner, recipients: readonly Owner[]): DomainReport {
  const servedBy = ownerAt(recipients, owner)?.app;

  return { address: textOfAddress(owner), owner: owner.app, ...(servedBy && { servedBy }) };
}
