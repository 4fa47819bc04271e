import { type ChildProcess, spawn } from 'node:child_process';
import { setTimeout as pause } from 'node:timers/promises';
import { killRoundsMax, orphanMsMax, orphanPollMs } from './limits.ts';
import { isAlive, type Mark, markVariable, processes, readProcFile } from './processTable.ts';

/**
 * Reads process groups as `GROUP:KIND:MARK`, and kills them all at the end of its input, which means that the runner
 * has exited or crashed. Debian's shell does not accept `kill -TERM --`.
 */
const script = `g=
while read -r op id; do
  case $op in
    add) g="$g $id" ;;
    del) n=; for x in $g; do [ "$x" = "$id" ] || n="$n $x"; done; g=$n ;;
  esac
done
members() {
  for x in $g; do
    case $x in
      *:group:*) grep -ls "^Groups:[[:space:]]*\${x##*:} *$" /proc/[0-9]*/status | cut -d/ -f3 ;;
      *:variable:*) grep -ls "${markVariable}=\${x##*:}" /proc/[0-9]*/environ | cut -d/ -f3 ;;
      *) echo "-\${x%%:*}" ;;
    esac
  done
}
send() { found=1; for p in $(members); do kill -s $1 -- "$p" && found=0; done; return $found; }
repeat() { polls=$2; while [ $polls -gt 0 ] && send $1; do sleep ${orphanPollMs / 1_000}; polls=$((polls - 1)); done; }
send TERM
sleep ${orphanMsMax / 1_000} & timer=$!
while kill -s 0 $timer && send 0; do sleep ${orphanPollMs / 1_000}; done
kill $timer
for x in $g; do kill -s KILL -- "-\${x%%:*}"; done
repeat KILL ${killRoundsMax}`;

/** A small process that outlives the runner and kills its instances. */
export class Guard {
  readonly #process: ChildProcess;
  /** Resolves when no instance of a former runner is left. */
  readonly isAlone: Promise<void>;

  /** `folder` is the runner's folder. The next runner finds this guard by it. */
  constructor(folder: string) {
    this.isAlone = endOf(guardsOf(folder));
    this.#process = spawn('sh', ['-c', script, folder], { detached: true, stdio: ['pipe', 'ignore', 'ignore'] });
    this.#process.on('error', () => undefined);
    this.#process.stdin?.on('error', () => undefined);
  }

  add(group: number, mark?: Mark): void {
    this.#process.stdin?.write(`add ${entryOf(group, mark)}\n`);
  }

  remove(group: number, mark?: Mark): void {
    this.#process.stdin?.write(`del ${entryOf(group, mark)}\n`);
  }
}

function entryOf(group: number, mark: Mark | undefined): string {
  return `${group}:${mark?.kind ?? ''}:${mark?.id ?? ''}`;
}

/** Finds guards, also those of other versions, by the start and end of their command line. */
function guardsOf(folder: string): readonly number[] {
  return processes().flatMap(({ pid }) => {
    const command = readProcFile(pid, 'cmdline');
    return command.startsWith('sh\0-c\0') && command.endsWith(`\0${folder}\0`) ? [pid] : [];
  });
}

/** A guard leads its own process group. It exits soon after its runner, so no timeout is needed. */
async function endOf(guards: readonly number[]): Promise<void> {
  while (guards.some(isAlive)) await pause(orphanPollMs);
}
