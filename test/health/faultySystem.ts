import { chmodSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Condition, HealthReport } from '../../src/management/httpApi/index.ts';
import { HostedApps } from '../fixtures/peers/hostedApps.ts';
import { until } from '../fixtures/peers/processes.ts';

export const waitMsMax = 100_000;

/** Three peers with programs that misbehave while a file with the name of a fault exists. */
export class FaultySystem {
  readonly apps: HostedApps;
  readonly flags = mkdtempSync(join(tmpdir(), 'selfman-faults-'));

  /** Its arguments are its faults: `crash`, `missing`, and for the path `/page` alone `error` and `hang`. */
  readonly program = `
    const has = (fault) => process.argv.includes(fault) && require('fs').existsSync('${this.flags}/' + fault);
    const check = () => has('crash') && process.exit(7);
    check();
    setInterval(check, 200);
    require('http').createServer(({ url }, response) => {
      if (!url.endsWith('/page')) response.writeHead(has('missing') ? 404 : 200).end();
      else if (!has('hang')) response.writeHead(has('error') ? 500 : 200).end('page');
    }).listen(process.env.PORT);`;

  private constructor(apps: HostedApps) {
    this.apps = apps;
    chmodSync(this.flags, 0o755);
  }

  static async start(): Promise<FaultySystem> {
    const apps = await HostedApps.start();
    await apps.processes.untilWhole();
    return new FaultySystem(apps);
  }

  async stop(): Promise<void> {
    await this.apps.stop();
    rmSync(this.flags, { recursive: true });
  }

  begin(...faults: string[]): void {
    for (const fault of faults) writeFileSync(join(this.flags, fault), '');
  }

  end(...faults: string[]): void {
    for (const fault of faults) rmSync(join(this.flags, fault));
  }

  setPolicy(policy: object): Promise<string> {
    return until('the policy', () =>
      this.apps.selfmanWith(JSON.stringify(policy), 'policy', 'set', '-').catch(() => undefined),
    );
  }

  /** Asks the last peer, which is not the sender of alerts. */
  async get(path: string): Promise<string> {
    return (await fetch(`http://${this.apps.processes.peers.at(-1)!.http}${path}`)).text();
  }

  async condition(id: string): Promise<Condition | undefined> {
    const { conditions } = JSON.parse(await this.get('/conditions')) as HealthReport;
    return conditions.find((one) => one.id === id);
  }

  /** Returns the cause. */
  shows(id: string): Promise<string> {
    return until(id, async () => (await this.condition(id))?.cause, waitMsMax);
  }

  async clears(id: string): Promise<void> {
    await until(`the end of ${id}`, async () => ((await this.condition(id)) ? undefined : true), waitMsMax);
  }
}
