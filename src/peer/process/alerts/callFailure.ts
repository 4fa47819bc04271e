export interface CallFailure {
  /** It never contains the URL, which is a secret. */
  readonly reason: string;
  /** The start of the response. It may repeat the URL in some form, so only operators get it. */
  readonly explanation?: string;
  /** The receiver refuses this message, and may accept another one. */
  readonly isAboutBody?: boolean;
  /** Some recipients have the message, so it must not be sent again. */
  readonly isPartial?: boolean;
  readonly retryAfterMs?: number;
}

export function textOfFailure({ reason, explanation }: CallFailure): string {
  return explanation ? `${reason} (${explanation})` : reason;
}

/** Returns a response as one line, without the words that occur in `secret`. */
export function explanationOf(response: string, secret: string): string {
  return response
    .replace(/\w{4,}/g, (word) => (secret.includes(word) ? '…' : word))
    .replace(/[\s\p{Cc}]+/gu, ' ')
    .trim();
}
