import { failure, type Result, success } from '../../../base/index.ts';
import {
  type Address,
  type App,
  type AppPlan,
  addressesIn,
  isOnlyReceiverOf,
  newApp,
  type Owner,
  ownerAt,
  ownersOf,
  recipientsOf,
  textOfAddress,
  withTransfer,
} from '../../../hosting/index.ts';
import type { DomainReport } from '../../../httpApi/index.ts';
import { unreachable } from '../records/recordStore.ts';
import type { AppStore } from './appStore.ts';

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
    return success(reports.sort((a, b) => a.address.localeCompare(b.address)));
  }

  /** An application gets the requests for each name that begins with its own. Says why a plan would take one away. */
  async takenByName(name: string, plan: AppPlan): Promise<string | undefined> {
    const apps = await this.#store.apps();
    if (apps === undefined) return unreachable;

    const owners = ownersOf(apps);
    for (const address of addressesIn(plan).filter((one) => ownerAt(owners, one) === undefined)) {
      const other = apps.find((app) => app.name !== name && address.domain.startsWith(`${app.name}.`));
      if (other !== undefined)
        return `${address.domain} leads to another application by its name. Deploy it once as a user`;
    }

    return undefined;
  }

  /** The receiver need not exist yet, because its first deployment may need the address. */
  async transfer(address: Address, receiver: string): Promise<Result<DomainReport, string>> {
    let others: readonly App[] = [];
    const done = await this.#store.changeAmongAll(receiver, (known, apps) => {
      const next = withTransfer(known ?? newApp(receiver), address, apps);
      if (!next.ok) throw new Error(next.error);

      others = apps.filter(({ name }) => name !== receiver);
      return next.value;
    });
    if (!done.ok) return done;

    const formerOwner = ownerAt(ownersOf(others), address);
    const former = others.find(({ name }) => name === formerOwner?.app);
    if (former !== undefined && isOnlyReceiverOf(former, address))
      await this.#store.change(former.name, (app) => (app && isOnlyReceiverOf(app, address) ? undefined : app));

    this.#changed();
    return success(reportOf({ ...address, app: receiver }, recipientsOf([...others, done.value!])));
  }
}

function reportOf(owner: Owner, recipients: readonly Owner[]): DomainReport {
  const servedBy = ownerAt(recipients, owner)?.app;

  return { address: textOfAddress(owner), owner: owner.app, ...(servedBy && { servedBy }) };
}
