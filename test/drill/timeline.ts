/** Returns a time of the drill as minutes and seconds. */
export function clockOf(ms: number): string {
  const seconds = Math.floor(ms / 1_000);

  return `${Math.floor(seconds / 60)}:${String(seconds % 60).padStart(2, '0')}`;
}

/** Prints one line of the timeline. */
export function tell(source: string, text: string): void {
  const line = text.trim().replaceAll(/\s+/g, ' ');

  console.log(`${clockOf(performance.now()).padStart(5)}  ${source.padEnd(7)} ${line}`);
}
