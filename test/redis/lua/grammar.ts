/**
 * Templates of random Lua programs. `$x` stands for a template of the list `x`, or for one of the placeholders that
 * `programs.ts` fills. The programs avoid what Lua leaves open: the order of `pairs`, addresses, the length
 * of a table that got gaps by assignment, the sign of NaN and of
 * a constant zero, and a call that assigns to a local operand of the same expression.
 */
const lines = (text: string): string[] => text.trim().split(/\s*(?:\n| ¦ )\s*/);

/** The templates without placeholders that recurse. */
export const leaves: Readonly<Record<string, readonly string[]>> = {
  n: lines('n1 ¦ n2 ¦ n1 ¦ $i ¦ $i ¦ 0.5 ¦ 2.5 ¦ 0.125 ¦ 1e15 ¦ 0x1F ¦ .1 ¦ 3e-5 ¦ 123456789012345 ¦ 255 ¦ 1234.5675'),
  i: lines('1 ¦ 2 ¦ 3 ¦ 1 ¦ 2 ¦ 0 ¦ 4 ¦ 5 ¦ 7 ¦ (-1) ¦ (-2) ¦ (-9)'),
  s: lines(String.raw`
    s1 ¦ s2 ¦ s1 ¦ "" ¦ 'a' ¦ "hello world" ¦ "k1=v1, k2=v2" ¦ "10" ¦ " 0x10 " ¦ "1e2" ¦ "-3.5" ¦ "(a(b)c)" ¦ "$h"
    "\0\255\n\200" ¦ [[a\n]] ¦ [==[]]"]==] ¦ "\"');//" ¦ ")" ¦ "AbC\tx_9" ¦ "\\\96{"`),
  b: lines('true ¦ false'),
  t: lines('t1 ¦ t2 ¦ t1 ¦ {} ¦ {1, 2, 3} ¦ {"b", "a"; $h = 1,}'),
  a: lines('nil ¦ $n ¦ $s ¦ $b ¦ $t ¦ $v ¦ $v ¦ (...)'),
  m: lines('... ¦ $a'),
  f: lines('id ¦ f1 ¦ type'),
  o: lines('o1 ¦ o2'),
  l: lines('{3, 1, 2} ¦ {5, 3, 9, 1, 7, 3, 8, 2, 6} ¦ {"b", "c", "a", "B"} ¦ {} ¦ {4, 4, 2, 4, 1, 2}'),
  h: lines(`
    constructor ¦ __proto__ ¦ prototype ¦ toString ¦ length ¦ array ¦ metatable ¦ this ¦ arguments ¦ eval ¦ run ¦ rest
    t ¦ S ¦ K ¦ call ¦ undefined ¦ support ¦ valueOf ¦ v0 ¦ x0 ¦ get ¦ let ¦ x ¦ y`),
  c: lines('== ¦ ~= ¦ < ¦ <= ¦ > ¦ >='),
  p: lines('"$q" ¦ "$q$q" ¦ "^$q$q" ¦ "($q)$q" ¦ "($q)($q$q)" ¦ "$q()$q" ¦ "($q$q)%1" ¦ "$q$$"'),
  q: lines(`
    %a+ ¦ %d* ¦ . ¦ .- ¦ .* ¦ %s? ¦ [a-l]+ ¦ [^,=]* ¦ %w- ¦ %b() ¦ %f[%w] ¦ l ¦ o ¦ %p ¦ %S+ ¦ [%d_-] ¦ %u ¦ %x+ ¦ %z ¦ %c
    %a+ ¦ %w+ ¦ []a] ¦ %. ¦ %L ¦ 1 ¦ = ¦ $z`),
  k: lines(String.raw`
    x ¦ x ¦ x = ¦ f( ¦ ) ¦ { ¦ } ¦ [ ¦ ] ¦ , ¦ ; ¦ . ¦ : ¦ .. ¦ ... ¦ 1 ¦ 1e ¦ 0x ¦ 1..2 ¦ 's' ¦ ' ¦ [[ ¦ ]] ¦ [= ¦ --[[ ¦ \n ¦ \n ¦ ~ ¦ - ¦ ==
    local ¦ function ¦ function() ¦ end ¦ if x then ¦ else ¦ for x ¦ in ¦ do ¦ while ¦ repeat ¦ until ¦ return ¦ break ¦ not ¦ nil`),
  z: lines('( ¦ ) ¦ [a ¦ % ¦ %2 ¦ %f ¦ %b ¦ a? ¦ - ¦ ^'),
  w: lines('% ¦ % ¦ %5 ¦ %-7 ¦ %08 ¦ %+ ¦ %.0 ¦ %.2 ¦ %10.3 ¦ %# ¦ % .5 ¦ %.17 ¦ %#.3'),
};

export const branches: Readonly<Record<string, readonly string[]>> = {
  n: lines(`
    (id($n) + $n) ¦ (n1 - $n * n2) ¦ (id($n) / 4) ¦ (id($n) % 3) ¦ (n2 % -2.5) ¦ (id($i) ^ 2) ¦ (-id($n)) ¦ (- n1 ^ 2 + $n)
    #$s ¦ #list($t) ¦ #{$a, $a, $a, $m} ¦ ("10" + $n) ¦ (id($n) * " 0x2 ") ¦ math.floor($n) ¦ math.ceil($n) ¦ math.abs($n) ¦ math.max($n, $n, $n)
    math.min($n, $n) ¦ math.fmod($n, 3) ¦ math.sqrt(math.abs($n)) ¦ math.ldexp($n, $i) ¦ select("#", $m) ¦ string.len($s)
    (tonumber($s) or 1) ¦ (tonumber($s, 16) or 2) ¦ table.maxn($t) ¦ ($b and $n or $n) ¦ counter()`),
  s: lines(`
    ($s .. $s) ¦ ($s .. $n .. $s) ¦ tostring($n) ¦ type($a) ¦ ($s):sub($i, $i) ¦ string.sub($s, $i) ¦ ($s):upper()
    string.lower($s) ¦ ($s):rep($i) ¦ ($s):reverse() ¦ string.char(65, $i + 100) ¦ table.concat($l, $s) ¦ ("$wd|$ws"):format($n, $s)
    string.format("$wf $wg", $n, $n) ¦ string.format("$we%%%q", $n, $s) ¦ string.format("$wx $wo $wG", $i, 9, $n)
    (string.gsub($s, $p, "<%0%1>")) ¦ (($s):gsub($p, {a = 1, l = "L", o = false}, $i)) ¦ (($s):gsub($p, $f)) ¦ tostring($o)`),
  b: lines(`
    ($n $c $n) ¦ ($s $c $s) ¦ ($a == $a) ¦ ($o $c $o) ¦ (not $a) ¦ ($b and $b or not $b) ¦ rawequal($a, $a) ¦ (next($t) == nil)
    ($n + n1 < $n == $b)`),
  t: lines(`
    {$a, $a, $m} ¦ {$m} ¦ {$h = $a, [ $s ] = $a, $a; $m} ¦ {[$i] = $a, [$i] = $a} ¦ {$a, [2] = $a, $a} ¦ $l ¦ {$n, nil, $s, nil}
    setmetatable({}, {__index = $t}) ¦ setmetatable({$a}, {__index = $f, __metatable = $a}) ¦ setmetatable({}, {__newindex = t2})`),
  a: lines(`
    $n ¦ $s ¦ $b ¦ $t ¦ $f ¦ (id($m)) ¦ ($t)[ $a ] ¦ t1[$i] ¦ t2.$h ¦ ($s).$h ¦ o1.$h ¦ id($a and $a) ¦ id($a or $a) ¦ ($o + $a) ¦ ($n - $o)
    ($o .. $s) ¦ ($n .. $o) ¦ (-$o) ¦ ($o % $o * $n) ¦ rawget($t, $a) ¦ getmetatable($t) ¦ ($v + 1) ¦ ($v .. "") ¦ $v.$h ¦ #$v`),
  m: lines(`
    $a ¦ $a, $m ¦ ($f)($m) ¦ f1($m) ¦ unpack(list($t)) ¦ unpack{$a, $m} ¦ unpack($t, $i, $i) ¦ select($i, $a, $m) ¦ pcall($f, $m) ¦ pcall(error, {$a})
    string.find($s, $p) ¦ ($s):find($s, $i, true) ¦ ($s):match($p, $i) ¦ string.gsub($s, $p, $s) ¦ ($s):byte($i, $i) ¦ o1($m)
    math.modf($n) ¦ math.frexp($n) ¦ xpcall($f, $f) ¦ assert($a, $s) ¦ table.remove(list($t)) ¦ table.remove(list(t1), $i) ¦ id{$a} ¦ id"x"
    table.concat($t, ",", $i, $i) ¦ pcall(string.rep) ¦ tonumber($a) ¦ loadstring("return 1, ...")($m)`),
  f: [
    'function(...) local n1, n2, s1, s2, t1 = n1, n2, s1, s2, t1; $B return $m end',
    'function(a1, ...) return $a, a1, ... end',
    '$f',
    'function(...) return arg.n, arg[1] end',
  ],
  S: lines(`
    out($m) ¦ out($m) ¦ out($n, $s) ¦ out($a, $b) ¦ out($t) ¦ local $x = $a; out($v) ¦ local $x, $x = $m ¦ n1 = $n ¦ n1, n2 = n2, $n
    s1 = s1 .. $s ¦ s2 = $s ¦ t1[$i] = $a ¦ t2.$h = $a ¦ t1[ $a ] = $a ¦ t1[#list(t1) + 1] = $a ¦ t1[1], t1[$i], t2.x = $m ¦ o1.$h = $a
    n1, t2[n1] = $n, $a ¦ t1 = $t ¦ table.insert(list(t1), $a) ¦ table.insert(list(t1), $i, $a) ¦ rawset(t2, $a, $a) ¦ out(#list(t1), t1)
    if $b then $B end ¦ if $a then $B elseif $b then $B else $B end ¦ do $B end ¦ if $b then return $m end
    for i = $i, $i do out(i) end ¦ for i = 1, 2 do $B if $b then break end end ¦ for i = 2, "1", -0.5 do out(i); i = $n end
    for k, v in ipairs({$m}) do out(k, v); $B end ¦ for a, b in ($s):gmatch($p) do out(a, b) end ¦ for i = 1, #$v do end
    do local c = 0; while c < 2 do c = c + 1; $B end end ¦ do local c = 0; repeat local d = c; c = c + 1; $B until d > 0 end
    do local fs = {}; for i = 1, 3 do local j = $n; fs[i] = function() j = j + i; return j end end; out(fs[1](), fs[1](), fs[3]()) end
    do local l = $l; table.sort(l); out(l) end ¦ do local l = $l; out(pcall(table.sort, l, function(a, b) return a $c b end)); out(l) end
    do local l = $l; table.sort(l, function(a, b) out(a, b); return a % 3 < b % 3 end); out(l) end
    do local u = $t; for k in pairs(u) do u[k] = nil end; out(next(u)) end ¦ out(select(2, loadstring($s)))
    do local u = {}; function u:$h(a, ...) return self == u, a, ... end; out(u:$h($m)) end ¦ $v($m) ¦ out(id($a) < id($a))
    do local function r(k, ...) if k < 1 then return $m end; return k, r(k - 1, ...) end; out(r(2)) end
    out(select(2, loadstring("$k $k $k $k $k"))) ¦ out(select(2, loadstring("x = $k $k $k", "=$h")))
    error({$a}) ¦ error($n) ¦ error() ¦ error($s, $i) ¦ out(pcall(function(...) error($s, 2) end)) ¦ out(xpcall(function(...) $B end, id)) ¦ --[[ ]] out(1)`),
};

/** Defines what all programs of a batch share. `show` names the type of a value that is not one of Lua. */
export const prelude = String.raw`
local trace = {}
local function show(v, depth)
  local kind = type(v)
  if kind == "table" then
    if depth > 2 then return "{...}" end
    local parts = {}
    for k, x in next, v do parts[#parts + 1] = show(k, depth + 1) .. "=" .. show(x, depth + 1) end
    table.sort(parts)
    return "{" .. table.concat(parts, ",") .. "}"
  end
  if kind == "string" then return "'" .. v:gsub("[%c\128-\255]", function(c) return "\\" .. c:byte() end) .. "'" end
  if kind == "number" then return v ~= v and "nan" or tostring(v) end
  if kind == "nil" or kind == "boolean" then return tostring(v) end
  return kind == "function" and kind or "FOREIGN " .. kind
end
local function out(...)
  for i = 1, select("#", ...) do trace[#trace + 1] = show((select(i, ...)), 0) .. " " end
  trace[#trace + 1] = "; "
end
local function list(t)
  for i = 1, table.maxn(t) do if rawget(t, i) == nil then return {1, 2} end end
  return t
end
local function id(...) return ... end
local meta = {__tostring = function(o) return "object" .. o.id end, __call = function(o, ...) return o.id, ... end}
for _, event in ipairs{"add", "sub", "mul", "mod", "unm", "concat", "index", "newindex"} do
  meta["__" .. event] = function(a, b) out(event, a, b); return 7 end
end
meta.__eq = function(a, b) out("eq"); return a.id end
meta.__lt = function(a, b) out("lt", a.id); return a.id < b.id end
local count
local function counter() count = count + 1; return count end
local function try(f) out(pcall(f, 1, nil, "z")) end
local function finish() trace[#trace + 1] = "\n" end
local o1, o2 = setmetatable({id = 1}, meta), setmetatable({id = 2}, meta)
`;
