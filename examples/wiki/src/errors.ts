/** An error with a message for the user. 503 means that the same request may succeed later. */
export class WikiError extends Error {
  readonly status: 400 | 403 | 404 | 405 | 413 | 503;

  constructor(status: WikiError['status'], message: string) {
    super(message);
    this.status = status;
  }
}

export function checkSize(name: string, value: string, bytesMax: number): void {
  const bytes = Buffer.byteLength(value);
  if (bytes <= bytesMax) return;
  const [given, allowed] = [bytes, bytesMax].map((count) => count.toLocaleString('en'));
  throw new WikiError(413, `The ${name} has ${given} bytes. The limit is ${allowed} bytes.`);
}
