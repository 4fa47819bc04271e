import assert from 'node:assert/strict';
import { test } from 'node:test';
import fc from 'fast-check';
import type { Format } from '../storage.ts';
import { render } from './render.ts';

const htmlOf = (text: string, format: Format = 'wikitext') =>
  render({ text, format, keywords: {} })[0].html.replaceAll('\n', '');

test('wikitext has headings, emphasis, lists, tables, templates and literal text', () => {
  const examples = {
    "== A ''b'' ==": '<h2> A <i>b</i> </h2>',
    '*a\n*#b\n*c': '<ul><li>a<ol><li>b</ol><li>c</ul>',
    '{|\n!a!!b\n|-\n|colspan=2|[[c|d]]\n|}': '<table><th>a<th>b<tr><td colspan="2"><a href="/wiki/c">d</a></table>',
    '[https://example.org/?a&b c]': '<p><a href="https://example.org/?a&b">c</a></p>',
    'See https://example.org/a.': '<p>See <a href="https://example.org/a">https://example.org/a</a>.</p>',
    "<nowiki>[[a]] ''b''</nowiki><!-- c -->": '<p>&#91;&#91;a&#93;&#93; &#39;&#39;b&#39;&#39;</p>',
    '<pre>a<b> {{c}}</pre>': '<pre>a&#60;b&#62; &#123;&#123;c&#125;&#125;</pre>',
    '{{a|b=c}}': '<p><span class="template"><a href="/wiki/Template%3AA">a</a> b: c</span></p>',
    '{{a|unclosed': '<p>{{a|unclosed</p>',
  };
  for (const [text, html] of Object.entries(examples)) assert.equal(htmlOf(text), html);
});

test('links, categories and redirects are found in both formats, but not in code', () => {
  for (const format of ['markdown', 'wikitext'] as const) {
    const code = format === 'markdown' ? '`[[No]]`' : '<nowiki>[[No]]</nowiki>';
    const text = `#redirect [[A_b#c]] [[Kategorie:d|key]] [[:Category:E]] ${code}`;
    const [{ redirect, categories }, { links }] = render({ text, format, keywords: { category: 'Kategorie' } });
    assert.deepEqual([redirect, categories, [...links]], ['A b', ['D'], ['A b', 'Category:E']]);
  }
});

test('links with a disguised scheme lose their target', () => {
  for (const href of ['jaVasCript:x', ' javascript://%0d%0ax', 'java&#9;script&colon;x', 'data:text/html,x'])
    assert.equal(htmlOf(`<a href="${href}">a</a>`), '<p><a href>a</a></p>');
});

test('no text yields a script, a handler, a style or a link with another scheme', () => {
  const pieces = `<script> </script> <img <svg <a <div <td <pre> <nowiki> </nowiki> <!-- --> > " ' = / onerror=x style=x id=x
    href= href="javascript:x" javascript:x java&#9;script:x &#60; &quot; [ ] ( ) [[ ]] {{ }} {| |} | https://example.org/ </article>`;
  const text = fc.array(fc.constantFrom(' ', ' ', '\n', ...pieces.split(/\s+/)), { maxLength: 25, size: 'max' });
  const safeTag =
    /^<\/?(a|p|pre|div|span|d[ltd]|table|t[rdh]|thead|tbody|code|blockquote|h\d|br)( href(="(https?:|[/#])[^"]*")?| class="template")*( \/)?>$/;
  const property = fc.property(text, fc.constantFrom<Format>('markdown', 'wikitext', 'plain'), (parts, format) => {
    for (const tag of htmlOf(parts.join(''), format).match(/<[^>]*>?/g) ?? []) assert.match(tag, safeTag);
  });
  fc.assert(property, { seed: 41, numRuns: 5_000 });
});
