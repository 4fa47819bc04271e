import type { CollectionScript } from './collectionScripts.ts';

const top = '18446744073709551615';

/** Replies that are the same in Redis 7.0 and 7.2, and contain no time. Lines are separated by semicolons. */
const scripts: Readonly<Record<string, string>> = {
  'entries of streams': `XLEN s; XRANGE s - +; XADD s NOMKSTREAM 1 a b; EXISTS s; XADD s 0-0 a b; XADD s 0-* a b; XADD s 5 a 1 a 2
    XADD s 5 a b; XADD s 5-* '' ''; XADD s 4-* a b; XADD s 9-9 a; XADD s 9-x a b; XADD s 7-7 a b; TYPE s; SCAN 0 TYPE stream
    XRANGE s - +; XRANGE s 5 5; XRANGE s (5-0 (7-7; XRANGE s + -; XRANGE s - + COUNT 0; XRANGE s - + COUNT; XRANGE s (- +
    XREVRANGE s + - COUNT 2; XRANGE s (${top}-${top} +; XRANGE s - (0-0; XDEL s 5-1 5-1 6; XDEL s x; XLEN s; XSETID s 6
    XSETID s 8 ENTRIESADDED 1; XSETID s 8 MAXDELETEDID 9; XSETID s 8; XSETID none 1; XADD s 8 a b; XADD s ${top}-${top} a b
    XADD s * a b; XTRIM s MINID 5-1; XTRIM s MAXLEN = 1; XTRIM s MAXLEN ~ 0; EXISTS s; XTRIM s MAXLEN -1; XTRIM s LIMIT 1
    XTRIM s MAXLEN 1 LIMIT 1; XTRIM s MAXLEN 1 MINID 1; XTRIM none MAXLEN 0; XADD a MAXLEN 0 1 a b; XLEN a; XADD a 1 a b`,
  'streams and other types': `XADD a 1 f v; SET z x; XADD z 1 f v; XLEN z; XREAD STREAMS a z 0 0; GET a; SADD a x; LLEN a
    ZUNION 1 a; SUNION a; HGETALL a; MGET a z; XGROUP CREATE a g 0; XREADGROUP GROUP g c STREAMS a z > >; XPENDING a g
    XREADGROUP GROUP g c STREAMS a >; EXPIRE a 100; COPY a p; RENAME a u; TTL u; XADD u 2 f v; TTL u; XPENDING u g
    XRANGE p - +; XREADGROUP GROUP g c STREAMS p 0; SET u x; DEL u p; XADD u 1 f v; XINFO GROUPS u`,
  'reads of several streams': `XADD a 1 f v; XADD a 2 f w; XADD p 3 f x; XADD z 4 f y; XREAD STREAMS z none a p 0 0 1 3
    XREAD COUNT 1 STREAMS a z a 0 0 1; XREAD STREAMS a z $ $; XREAD BLOCK 10 STREAMS a z $ $; XREAD BLOCK -1 STREAMS a 0
    XREAD BLOCK x STREAMS a 0; XREAD STREAMS a >; XREAD NOACK STREAMS a 0; COMMAND GETKEYS XREAD COUNT 1 STREAMS a z 0 0
    XGROUP CREATE a g 0; XREADGROUP GROUP g c STREAMS a z > >; XGROUP CREATE z g 0; XREADGROUP GROUP g c COUNT 1 STREAMS z a > >
    XREADGROUP GROUP g c STREAMS a z > 0; XREADGROUP GROUP g c BLOCK 10 STREAMS a z > >; XREADGROUP GROUP g d STREAMS a z 0 0
    MULTI; XADD z 5 f v; XREAD BLOCK 0 STREAMS a z 0 4; XREADGROUP GROUP g c STREAMS a z > >; EXEC`,
  'consumer groups': `XGROUP CREATE s g $; XGROUP CREATE s g $ MKSTREAM; XGROUP CREATE s g $; XGROUP SETID s h 0; XGROUP CREATE s h 0 X
    XADD s 1 a 1; XADD s 2 a 2; XADD s 3 a 3; XADD s 4 a 4; XINFO GROUPS s; XREADGROUP GROUP g ann COUNT 2 STREAMS s >
    XREADGROUP GROUP g ben COUNT 1 STREAMS s >; XINFO GROUPS s; XPENDING s g; XPENDING s h; XACK s g 1 1 9; XACK s h 1; XDEL s 2
    XREADGROUP GROUP g ann STREAMS s 0; XINFO GROUPS s; XCLAIM s g ann 99999 3; XCLAIM s g ann 0 3 4; XCLAIM s g ben 0 4 FORCE JUSTID
    XCLAIM s g ben 0 4 X; XCLAIM s h ben 0 4; XPENDING s g; XPENDING s g IDLE 99999 - + 9; XAUTOCLAIM s g cem 0 - COUNT 2
    XAUTOCLAIM s g cem 0 (3 JUSTID; XAUTOCLAIM s g cem 0 - COUNT 0; XPENDING s g; XGROUP CREATECONSUMER s g cem
    XGROUP CREATECONSUMER s g dan; XGROUP DELCONSUMER s g cem; XPENDING s g; XGROUP SETID s g 0; XREADGROUP GROUP g ann NOACK STREAMS s >
    XINFO GROUPS s; XINFO CONSUMERS s h; XINFO GROUPS none; XGROUP DESTROY s g; XGROUP DESTROY s g; XINFO GROUPS s`,
};

export const streamScripts: readonly CollectionScript[] = Object.entries(scripts).map(([name, text]) => ({
  name,
  lines: text.split(/\s*[;\n]\s*/),
  unordered: [],
}));
