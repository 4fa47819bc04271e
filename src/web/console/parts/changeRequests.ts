import {
  changeIdBytes,
  changeIdHeader,
  type LoginReport,
  mustWaitFor,
  mustWaitStatus,
} from '../../../management/httpApi/index.ts';
import { ask } from './dialog.ts';
import { notice } from './notice.ts';
import { Refusal, request } from './requests.ts';

export const unchanged = 'Nothing was changed.';
const retryMs = 1_000;

/** It stays in memory only, so a reload asks for it again. */
let deployKey: string | undefined;

export interface ChangeOptions {
  /** The body, which is sent as JSON. */
  readonly json?: unknown;
  /** It takes the place of the usual time limit. */
  readonly signal?: AbortSignal;
}

/** Whether a user may change the code, the variables and the data of applications. */
export function mayDeploy({ mayOperate, hasAllKeys }: LoginReport): boolean {
  return mayOperate && hasAllKeys;
}

export function pause(ms: number): Promise<void> {
  return new Promise((resolve) => setTimeout(resolve, ms));
}

/** Sends a change. While another operation has the claim on the application, it says so and waits. */
export async function sendChange(
  login: LoginReport,
  method: string,
  path: string,
  { json, signal }: ChangeOptions = {},
): Promise<Response> {
  const headers = { prefer: 'wait=0', [changeIdHeader]: newChangeId(), 'content-type': 'application/json' };
  const init = {
    method,
    headers,
    ...(json !== undefined && { body: JSON.stringify(json) }),
    ...(signal && { signal }),
  };
  const patience = new AbortController();

  for (; !patience.signal.aborted; await pause(retryMs)) {
    try {
      return await withDeployKey(login, path, init);
    } catch (error) {
      if (!(error instanceof Refusal) || error.status !== mustWaitStatus) throw error;

      const text = `Waiting for ${error.message.split(mustWaitFor).at(-1)}`;
      notice.set({ severity: 'warn', text, onStop: () => patience.abort() });
    }
  }

  throw new Error(unchanged);
}

/** Like `sendChange`, but returns the JSON of the response. */
export async function changeJson<T>(...words: Parameters<typeof sendChange>): Promise<T> {
  return (await sendChange(...words)).json();
}

function newChangeId(): string {
  const bytes = crypto.getRandomValues(new Uint8Array(changeIdBytes));

  return [...bytes].map((byte) => byte.toString(16).padStart(2, '0')).join('');
}

/** A system without passwords demands the deploy key, so this asks for it if necessary. */
async function withDeployKey(
  { isSecured }: LoginReport,
  path: string,
  init: RequestInit & { readonly headers: Readonly<Record<string, string>> },
): Promise<Response> {
  for (;;) {
    try {
      return await request(path, { ...init, headers: { ...init.headers, 'x-deploy-key': deployKey ?? '' } });
    } catch (error) {
      if (isSecured || !(error instanceof Refusal) || error.status !== 403) throw error;
    }

    const [key] =
      (await ask({
        title: deployKey === undefined ? 'This change needs the deploy key' : 'That is not the deploy key',
        text: 'Paste the content of deploy.key from the folder of a peer. Or open the console with selfman console, which adds the key.',
        fields: [{ label: 'Deploy key', kind: 'secret' }],
        verb: 'Continue',
      })) ?? [];
    if (key === undefined) throw new Error(unchanged);

    deployKey = encodeURI(key.trim());
  }
}
