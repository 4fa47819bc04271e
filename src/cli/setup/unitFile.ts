import { notePathIn } from '../../peer/folder/index.ts';
import { interruptedCode } from '../core/exit.ts';

/** The settings of a systemd unit that runs one peer. */
export interface Unit {
  readonly name: string;
  /** The absolute path of the data folder. */
  readonly data: string;
  /** The program with its arguments. */
  readonly command: readonly string[];
  /** The owner of the folder, as numbers. */
  readonly user: number;
  readonly group: number;
  /** Where applications find their programs. */
  readonly path: string;
}

export const unitFolder = '/etc/systemd/system';

export function unitNameOf(peer: string): string {
  return `selfman-${peer}.service`;
}

/** The text of the unit. Throws a TypeError for a text with control characters, which a unit cannot hold. */
export function unitFile({ name, data, command, user, group, path }: Unit): string {
  return `[Unit]
Description=Selfman peer ${name}
Wants=network-online.target
After=network-online.target
RequiresMountsFor=${quoted(data)}
StartLimitIntervalSec=0

[Service]
# A peer that has left its system is not started.
ExecCondition=${commandLine(['/bin/sh', '-c', '! grep -qs "hasLeft.: true" "$0"', notePathIn(data)])}
ExecStart=${commandLine(command)}
User=${user}
Group=${group}
Environment=${quoted(`PATH=${path}`)}
Restart=on-failure
SuccessExitStatus=${interruptedCode}
RestartSec=2
# Invalid options, or a peer that was expelled.
RestartPreventExitStatus=2
# Only the peer gets SIGTERM. It stops its applications after other peers have taken over their requests.
KillMode=mixed
TimeoutStopSec=180
# An application that runs out of memory does not stop the peer, which limits each one by a cgroup.
OOMPolicy=continue
Delegate=yes
LimitNOFILE=65536
# The peer limits the threads of each application. One limit for all would let an application stop the others.
TasksMax=infinity

[Install]
WantedBy=multi-user.target
`;
}

/** Returns the data folder in the text of a unit. Peers in two folders may have the same name. */
export function folderOfUnit(text: string): string | undefined {
  const word = /^RequiresMountsFor=(.+)$/m.exec(text)?.[1];
  return word === undefined ? undefined : unquoted(word);
}

function commandLine(words: readonly string[]): string {
  return words.map((word) => quoted(word).replaceAll('$', '$$$$')).join(' ');
}

/** One word, as systemd.syntax(7) reads it. */
function quoted(word: string): string {
  if (/\p{Cc}/u.test(word)) throw new TypeError(`${JSON.stringify(word)} has a control character`);
  const escaped = word.replaceAll('%', '%%');
  return /^[\w./:@%+=,-]+$/.test(word) ? escaped : `"${escaped.replaceAll(/["\\]/g, '\\$&')}"`;
}

function unquoted(word: string): string {
  const escaped = word.startsWith('"') ? word.slice(1, -1).replaceAll(/\\(.)/g, '$1') : word;
  return escaped.replaceAll('%%', '%');
}
