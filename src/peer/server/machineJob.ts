import { existsSync, mkdirSync, readFileSync, rmSync } from 'node:fs';
import { attempt, type Result, shellWord } from '../../foundation/base/index.ts';
import { publishFileSync } from '../../foundation/disk/index.ts';
import type { JobState } from '../maintenance/index.ts';
import { scriptPrelude, upgradeScript } from './aptScripts.ts';
import { jobFolder, jobLogFile, lockFile } from './layout.ts';
import { causeIn, runScript } from './localShell.ts';
import { nodeTrialScript } from './nodeScripts.ts';
import { settingsScript } from './settingsScript.ts';

/** The name must not begin like those of peers. */
const unit = 'update-selfman-machine.service';
const unitPath = `/etc/systemd/system/${unit}`;
const scriptFile = `${jobFolder}/job.sh`;
const outcomeFile = `${jobFolder}/outcome`;
const verdictFile = `${jobFolder}/verdict`;

/** Changes this machine in a unit of its own, so that no stop of the peer can interrupt dpkg. Each job has an id. */
export class MachineJob {
  readonly #peerUnit: string;

  constructor(peerUnit: string) {
    this.#peerUnit = peerUnit;
  }

  async stateOf(id: string): Promise<JobState> {
    // The job writes its outcome before it ends, so this order misses neither.
    const state = await runScript(`systemctl is-active ${unit} || true`);
    const outcome = attempt(() => readFileSync(outcomeFile, 'utf8').trim());
    if (outcome === `${id} done`) return { kind: 'done' };

    // systemd does not answer while it is being updated.
    const hasEnded = state.ok && /^(inactive|failed)$/m.test(state.value);
    if (outcome !== `${id} failed`) return { kind: hasEnded ? 'none' : 'running' };

    const cause = causeIn(attempt(() => readFileSync(jobLogFile, 'utf8')) ?? '') ?? 'its job has failed';
    return { kind: 'failed', reason: `${cause}. See ${jobLogFile} there` };
  }

  /** After a power loss the peer starts it again, once it is drained. */
  updatePackages(id: string): Promise<Result<unknown, string>> {
    const work = `flock ${lockFile} sh -ec ${shellWord(`${settingsScript}\n${upgradeScript}`)}`;

    return this.#start(id, `if ${work}; then report done; else report failed; fi`, `systemctl start ${unit}`);
  }

  /** It also starts at boot, because a peer that cannot run must get its old Node back. */
  replaceNode(id: string): Promise<Result<unknown, string>> {
    const script = `(set -e; ${nodeTrialScript(this.#peerUnit, verdictFile).trim()})\nsystemctl disable --quiet ${unit}`;

    return this.#start(id, script, `systemctl enable --quiet ${unit}\nsync\nsystemctl start ${unit}`);
  }

  /** Ends the trial of a new Node. The first verdict holds. */
  decide(verdict: 'keep' | 'take back'): void {
    if (!existsSync(verdictFile)) publishFileSync(verdictFile, `${verdict}\n`, 0o600);
  }

  #start(id: string, work: string, start: string): Promise<Result<unknown, string>> {
    const script = `${scriptPrelude}
exec > ${jobLogFile} 2>&1
report() { echo ${shellWord(id)} "$1" > ${outcomeFile}.draft; sync; mv ${outcomeFile}.draft ${outcomeFile}; sync; }
${work}
`;

    mkdirSync(jobFolder, { recursive: true, mode: 0o700 });
    rmSync(verdictFile, { force: true });
    publishFileSync(scriptFile, script, 0o600);
    publishFileSync(unitPath, this.#unitText, 0o644);

    return runScript(`systemctl daemon-reload\nsystemctl disable --quiet ${unit}\n${start}`);
  }

  get #unitText(): string {
    return `[Unit]
Description=The update of this machine by Selfman
After=${this.#peerUnit}

[Service]
ExecStart=/bin/sh ${scriptFile}

[Install]
WantedBy=multi-user.target
`;
  }
}

export const removeJobScript = `
[ ! -e ${unitPath} ] || systemctl disable --quiet ${unit}
rm -rf ${unitPath} ${jobFolder}`;
