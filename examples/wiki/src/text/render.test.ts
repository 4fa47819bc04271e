import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from 'fast-check';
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

/** Checks the text that a reader sees, by wikitext. */
function checkTexts(examples: Readonly<Record<string, string>>): void {
  for (const [source, expected] of Object.entries(examples)) {
    const text = htmlOf(source).replace(/<[^>]*>/g, '');
    assert.equal(text.replaceAll('&#91;', '[').replaceAll('&#93;', ']'), expected);
  }
}

test('the caption of a file is shown wherever it stands among the options', () => {
  checkTexts({
    '[[File:A.jpg|thumb|In [[Rome|town]]|200px]]': '[A.jpg: In town]',
    '[[File:A.jpg|Rye]]s': '[A.jpg: Rye]s',
    '[[Image:A.jpg|E=mc2|upright=1.2|20x30px|link=B|alt=C|]]': '[A.jpg: E=mc2]',
    '[[File:A.jpg|Rye|mini]]': '[A.jpg: Rye · mini]',
    '[[File:A.jpg|alt=Rye|left]]': '[A.jpg: Rye]',
    '[[File:A.jpg|frameless]]': '[A.jpg]',
    '[[File:A.jpg|Rye<ref>[[Book]]</ref>|thumb]]': '[A.jpg: Rye [Book]]',
  });
});

test('each use of a reference shows its text', () => {
  checkTexts({
    'a<ref name="x">Book</ref> b<ref name="x"/>': 'a [Book] b [Book]',
    "a<ref name=x/> b<REF NAME = 'x'></REF> c<ref name=x>Book</ref>": 'a [Book] b [Book] c [Book]',
    'a<ref name=x>A</ref><ref group=g name=x>B</ref><ref name=x group=g />': 'a [A] [B] [B]',
    'a<ref name="no text"/>': 'a [no text]',
    'a<ref>https://example.org/b Book</ref>': 'a [https://example.org/b Book]',
    'a<ref>https://example.org/b</ref>': 'a [https://example.org/b]',
    'a<ref>[https://example.org/b Book]</ref>': 'a [Book]',
    'a<ref>open': 'a [open',
  });
  assert.match(htmlOf('<ref>https://example.org/b</ref>'), /href="https:\/\/example.org\/b"/);
});

test('a gallery lists its files and captions', () => {
  checkTexts({
    '<gallery caption="Grain">\nA.jpg|Rye: [[b|c]]\n\nFile:B.jpg\n</gallery>d': 'Grain[A.jpg: Rye: c][B.jpg]d',
    '{{a|<gallery>\nA.jpg|Rye\n</gallery>}}': 'a [A.jpg: Rye]',
    '<gallery/>a': 'a',
  });
});

test('only wikitext has link trails and links to other languages', () => {
  assert.equal(htmlOf('[[oven]]s, [[a|b]]ā'), '<p><a href="/wiki/oven">ovens</a>, <a href="/wiki/a">bā</a></p>');
  assert.match(htmlOf('[[oven]]<nowiki/>s'), />oven<\/a>/);
  assert.match(htmlOf('[[de:Brot]]e', 'markdown'), />de:Brot<\/a>e/);

  for (const title of ['de:Brot', 'zh-min-nan:A', 'bat-smg:A', 'simple:Bread'])
    assert.equal(htmlOf(`[[${title}]]`), `<p><small>[${title}]</small></p>`);
  for (const title of [':de:Brot', 'css:hover', 'It: a novel']) assert.match(htmlOf(`[[${title}]]`), /<a href/);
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

test('no text yields a script, a handler, a style or a link with another scheme', async () => {
  const pieces = `<script> </script> <img <svg <a <div <td <pre> <nowiki> </nowiki> <!-- --> > " ' = / onerror=x style=x id=x
    href= href="javascript:x" javascript:x java&#9;script:x &#60; &quot; [ ] ( ) [[ ]] {{ }} {| |} | https://example.org/ </article>`;
  const text = fc.array(fc.constantFrom(' ', ' ', '\n', ...pieces.split(/\s+/)), { maxLength: 25, size: 'max' });
  const safeTag =
    /^<\/?(a|p|pre|div|span|d[ltd]|table|t[rdh]|thead|tbody|code|blockquote|h\d|br)( href(="(https?:|[/#])[^"]*")?| class="template")*( \/)?>$/;
  const property = fc.property(text, fc.constantFrom<Format>('markdown', 'wikitext', 'plain'), (parts, format) => {
    for (const tag of htmlOf(parts.join(''), format).match(/<[^>]*>?/g) ?? []) assert.match(tag, safeTag);
  });
  await fc.assert(property, { seed: 41, numRuns: 5_000 });
});
