/** Returns the segments of a request target without the differences in spelling that some framework ignores. */
export function segmentsOf(target: string): readonly string[] {
  const path = target.replace(/\?.*/s, '').replace(/^[a-z][a-z\d+.-]*:\/\/[^/]*/i, '');
  const decoded = path.replace(/%(?:25)?([\da-f]{2})/gi, (_all, hex) => String.fromCharCode(Number.parseInt(hex, 16)));

  // Some frameworks end the path at `#`, and others read on.
  return decoded
    .toLowerCase()
    .split(/[/\\#]/)
    .map((segment) => segment.replace(/;.*/s, '').trim())
    .filter((segment) => segment !== '' && segment !== '.');
}

/** LOAD-6: whether an application may take a path for `prefix`, for one below it, or for it with a format such as `.json`. */
export function isAtOrBelow(path: readonly string[], prefix: readonly string[]): boolean {
  // Frameworks resolve `..` before decoding, after it, or never. So any segment of such a path may disappear.
  const canSkip = path.includes('..');
  let matched = 0;

  for (const segment of path) {
    if (matched === prefix.length) break;

    const hasFormat = matched === prefix.length - 1 && segment.startsWith(`${prefix[matched]}.`);
    if (segment === prefix[matched] || hasFormat) matched++;
    else if (!canSkip) return false;
  }

  return matched === prefix.length;
}
