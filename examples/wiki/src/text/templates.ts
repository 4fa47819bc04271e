import { capitalize } from '../titles.ts';
import { escapeHtml } from '../web/html.ts';
import { type Context, linkHtml, nameIn, targetOf } from './links.ts';

/** Deeper templates stay text. */
const depthMax = 20;

/** An open `{{`: its name and parameters so far, and the number of open `[[` in the last of them. */
interface Call {
  readonly parts: string[];
  openLinks: number;
}

/** Replaces each `{{name|parameters}}` by a box with its name and parameters. Templates are not expanded. */
export function showTemplates(text: string, context: Context): string {
  const calls: Call[] = [{ parts: [''], openLinks: 0 }];
  const write = (piece: string): void => {
    const { parts } = calls.at(-1)!;
    parts[parts.length - 1] += piece;
  };
  for (const piece of text.split(/(\{\{\{[^{}]*\}\}\}|\{\{|\}\}|\[\[|\]\]|\|)/)) {
    const call = calls.at(-1)!;
    const isInCall = calls.length > 1;
    if (piece === '{{' && calls.length <= depthMax) calls.push({ parts: [''], openLinks: 0 });
    else if (piece === '}}' && isInCall) write(callHtml(calls.pop()!.parts, context));
    else if (piece === '|' && isInCall && call.openLinks === 0) call.parts.push('');
    else {
      if (piece === '[[') call.openLinks++;
      if (piece === ']]' && call.openLinks > 0) call.openLinks--;
      write(piece);
    }
  }
  return calls.map(({ parts }) => parts.join('|')).join('{{');
}

/** Returns HTML around the wikitext of the parameters. A call of several lines becomes a block. */
function callHtml([head = '', ...parameters]: readonly string[], context: Context): string {
  const name = head.trim();
  if (name === '!') return '|';
  if (name === '=') return '&#61;';
  const label = nameHtml(name, context);
  const rows = parameters
    .map((parameter) => /^(?:([^=<[\n]*)=)?(.*)$/s.exec(parameter.trim())!)
    .map(([, key = '', value = '']) => ({ key: key.trim(), value: value.trim() }))
    .filter(({ value }) => value !== '');
  if (![head, ...parameters].some((part) => part.includes('\n'))) {
    const values = rows.map(({ key, value }) => (key === '' ? ` ${value}` : ` ${key}: ${value}`));
    return `<span class="template">${label}${values.join(' ·')}</span>`;
  }
  const items = rows.map(({ key, value }) => `<dt>${key}</dt><dd>\n${value}\n</dd>`);
  return `\n<div class="template">${label}<dl>${items.join('')}</dl></div>\n`;
}

function nameHtml(name: string, context: Context): string {
  // Parser functions such as `#if:` and computed names have no page.
  if (/[#<{\n]/.test(name)) return name;
  const namespace = context.keywords.template ?? 'Template';
  const title = targetOf(`${namespace}:${capitalize(nameIn(name, ['Template', namespace]) ?? name)}`);
  return title === undefined ? name : linkHtml(title, escapeHtml(name.replaceAll('_', ' ')), context);
}
