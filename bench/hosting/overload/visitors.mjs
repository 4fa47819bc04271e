import { Agent, get } from 'node:http';

const addresses = 20;
const timeoutMs = 2_000;

/** Ordinary clients with addresses of their own, which send requests at random times. */
export class Visitors {
  #agent = new Agent({ keepAlive: true });
  #requests = [];
  #timer;

  constructor(port, app, perSecond) {
    const next = () => {
      this.#requests.push(this.#send(port, app));
      this.#timer = setTimeout(next, (-Math.log(1 - Math.random()) * 1_000) / perSecond);
    };
    next();
  }

  /** Returns the start and the latency of each request. A failed one has an infinite latency. */
  async end() {
    clearTimeout(this.#timer);
    const results = await Promise.all(this.#requests);
    this.#agent.destroy();
    return results;
  }

  #send(port, app) {
    const atMs = performance.now();
    const localAddress = `127.0.1.${1 + (this.#requests.length % addresses)}`;
    const headers = { host: `${app}.localhost` };
    const signal = AbortSignal.timeout(timeoutMs);

    return new Promise((resolve) => {
      const end = (isOk) => resolve({ atMs, ms: isOk ? performance.now() - atMs : Number.POSITIVE_INFINITY });
      const onResponse = (response) => response.resume().once('end', () => end(response.statusCode === 200));
      const request = get({ host: '127.0.0.1', port, localAddress, headers, signal, agent: this.#agent }, onResponse);
      request.on('error', () => end(false));
    });
  }
}

export function p99Of(results) {
  return results.map(({ ms }) => ms).sort((a, b) => a - b)[Math.floor(0.99 * results.length)];
}
