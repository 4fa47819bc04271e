import { shellWord } from '../../foundation/base/index.ts';
import type { SshRoute } from '../connection/sshForwarding.ts';

/** The exit codes that mean that a command has not run as root. The first two are those of `ssh` and of cloud-init. */
export const loginCodes = { ssh: 255, otherUser: 142, noSudo: 90, sudoRefuses: 91 } as const;

/** Explains why a command has not run as root on a machine. Undefined if the exit code is that of the command. */
export function loginFailure(route: SshRoute, code: number, errors: string): string | undefined {
  switch (code) {
    case loginCodes.ssh:
      return sshFailure(route, errors);
    case loginCodes.otherUser:
      return 'Its image does not let root log in. Name the user of that image, such as admin, debian or ubuntu.';
    case loginCodes.noSudo:
      return 'The user is not root, and the machine has no sudo. Log in as root, or install sudo for this user.';
    case loginCodes.sudoRefuses:
      return 'sudo asks this user for a password, or refuses it. Log in as root, or give the user NOPASSWD in sudoers.';
    default:
      return undefined;
  }
}

function sshFailure({ destination, port }: SshRoute, errors: string): string {
  const byHand = ['ssh', ...(port === undefined ? [] : ['-p', String(port)]), shellWord(destination)].join(' ');
  const lines = errors.trim().split(/\r?\n/);
  const reason = lines.at(-1)?.replace(/\.$/, '') || 'the connection has ended';

  if (errors.includes('REMOTE HOST IDENTIFICATION HAS CHANGED')) {
    const removal = /ssh-keygen -f [^\r\n]+/.exec(errors)?.[0] ?? 'ssh-keygen -R HOST';
    return `Its host key differs from the one that ssh knows, so another machine may answer at this address. Only if you have reinstalled it, remove the old key: ${removal}`;
  }

  if (errors.includes('Host key verification failed'))
    return `ssh does not know its host key. Log in once, and compare the fingerprint: ${byHand}`;

  if (errors.includes('Permission denied'))
    return `ssh cannot log in: ${reason}. Check the user, and add your key to the agent or name it with -i.`;

  return `ssh has failed: ${reason}. Check that this works: ${byHand}`;
}
