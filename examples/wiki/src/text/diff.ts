import { diffWordsWithSpace, structuredPatch } from 'diff';
import { escapeHtml } from '../web/html.ts';

/** Beyond this many changed words, lines are shown as removed and added. */
const wordEditsMax = 60;

/** Returns HTML with the changed lines and two lines around them. */
export function diffHtml(before: string, after: string): string {
  const { hunks } = structuredPatch('', '', `${before}\n`, `${after}\n`, '', '', { context: 2 });
  if (hunks.length === 0) return '<p>The text is the same.</p>';
  return hunks
    .map(({ newStart, lines }) => `<h2>Line ${newStart}</h2><pre class="diff" dir="auto">${hunkHtml(lines)}</pre>`)
    .join('');
}

/** Each line begins with `-`, `+` or a space. */
function hunkHtml(lines: readonly string[]): string {
  let [output, removed, added] = ['', '', ''];
  for (const line of lines) {
    const text = `${line.slice(1)}\n`;
    if (line[0] === '-') removed += text;
    else if (line[0] === '+') added += text;
    else {
      output += changeHtml(removed, added) + escapeHtml(text);
      [removed, added] = ['', ''];
    }
  }
  return output + changeHtml(removed, added);
}

function changeHtml(removed: string, added: string): string {
  const tagged = (tag: string, text: string): string => text && `<${tag}>${escapeHtml(text)}</${tag}>`;
  const words = removed && added && diffWordsWithSpace(removed, added, { maxEditLength: wordEditsMax });
  if (!words) return tagged('del', removed) + tagged('ins', added);
  return words
    .map((part) =>
      part.added || part.removed ? tagged(part.added ? 'ins' : 'del', part.value) : escapeHtml(part.value),
    )
    .join('');
}
