const big = 'local s = ("a"):rep(2^23) ';
const twins = 'local s = ("a"):rep(2^20) local a, b = s .. "x", s .. "y"';
const forever = (setup: string, body: string): string => `${setup} while true do ${body} end`;
const wide = 'local t = {} for i = 1, 30 do t = {t, t, t, t} end ';

/** Scripts that never end by themselves, or only after very long. */
export const endless: readonly string[] = [
  forever('', ''),
  forever('', 'pcall(function() while true do end end)'),
  forever('', 'pcall(error)'),
  forever('local function f(n) if n == 0 then error() end f(n - 1) end', 'pcall(f, 900)'),
  'for i = 1, 2, 0 do end for i = 2, 1, 0 do end',
  'for _ in math.abs, 1 do end',
  'local function f() return f() end f()',
  forever('local t = {}', 'table.insert(t, 1, 1)'),
  forever('local t = {} for i = 1, 5e3 do t[i] = i end', 'table.insert(t, table.remove(t, 1))'),
  'table.insert({}, -2^31, 1)',
  forever('local t = {} for i = 1, 5e3 do t[i] = i end for i = 1, 5e3 do t[i] = nil end', 'next(t)'),
  forever('local t = {} for i = 1, 5e3 do t[i] = -i end', 'table.sort(t)'),
  forever('local t, i = {}, 0', 'i = i + 1 t[i + 0.5] = 1 t[i - 1023.5] = nil'),
  forever('', 'unpack({}, 1, 7000)'),
  forever('local function f(...) while true do select("#", ...) end end', 'f(unpack({}, 1, 7000))'),
  'string.find(("a"):rep(40), ("a*"):rep(40) .. "b")',
  'string.find(("a"):rep(40), ("a?"):rep(40) .. ("a"):rep(40) .. "b")',
  `${big} s:find(".-b")`,
  `${big} s:find("%bab")`,
  `${big} s:find("[" .. ("b"):rep(1e6) .. "]")`,
  `${big} s:find(("a"):rep(1e5) .. "b" .. ("a"):rep(1e5), 1, true)`,
  forever(big, 's:find("aaab", 1, true)'),
  forever(twins, 'local _ = a == b'),
  forever(twins, 'local _ = a < b'),
  forever('local s, t = ("a"):rep(2e4), {} for i = 1000, 1049 do t[s .. i] = 1 end s = s .. 5000', 'local _ = t[s]'),
  forever('local s = ("1"):rep(2^14)', 'tonumber(s)'),
  forever('local s = (" "):rep(2^14)', 'tonumber(s, 16)'),
  forever(big, 'redis.sha1hex(s)'),
  forever('', 'string.format("%.99f", 5e-324)'),
  forever('', 'math.random()'),
  forever('', 'redis.call("x")'),
  forever('local s = ("x=1 "):rep(2000)', 'loadstring(s)'),
  forever('local s = (" "):rep(2^23)', 'pcall(cjson.decode, s) struct.size(s)'),
  forever('local t = {} for i = 1, 1e4 do t[i] = "" end', 'table.concat(t)'),
  forever(big, 's:upper()'),
  forever('local t = {}', 't[#t + 1] = 1'),
  forever('local t, i = {}, 0', 'i = i - 1 t[i] = 1'),
  `${wide} cjson.encode(t)`,
  `${wide} cmsgpack.pack(t)`,
  'cjson.encode_sparse_array(false, 0) cjson.encode{[2^30] = 1}',
];

/** Scripts that take memory without end. */
export const greedy: readonly string[] = [
  forever('local s = "x"', 's = s .. s'),
  forever(`${big} local t = {}`, 's = s .. "x" t[#t + 1] = s'),
  forever(`${big} local t = {}`, 't[#t + 1] = s .. #t'),
  'string.rep("x", 2^31 - 1)',
  `${big} string.format(("%s"):rep(9), s, s, s, s, s, s, s, s, s)`,
  `${big} s:gsub(".", s)`,
  `${big} table.concat({1, 2, 3, 4, 5, 6, 7, 8, 9}, s)`,
  `${big} redis.call("rpush", "k", s, s, s, s, s, s, s, s, s)`,
  forever('local t', 't = {t}'),
  forever('local f', 'local g = f f = function() return g end'),
];

/** Scripts that nest without end. */
export const recursive: readonly string[] = [
  'local function f() f() end f()',
  'local function f() pcall(f) end f()',
  'local function f() xpcall(f, f) end f()',
  'local function f(...) f(1, ...) end f(unpack({}, 1, 7000))',
  'return setmetatable({}, {__index = function(t, k) return t[k] end}).x',
  'return tostring(setmetatable({}, {__tostring = tostring}))',
  'local function f(s) return (s:gsub(".", f)) end f("x")',
  'local function f() table.sort({1, 2}, f) end f()',
  'string.find(("a"):rep(1e5), ("a?"):rep(1e5))',
  'local t = {} t[1] = t cjson.encode_max_depth(1e9) cjson.encode(t)',
  'cjson.decode_max_depth(1e9) cjson.decode(("["):rep(1e6))',
  'cmsgpack.unpack(("\\145"):rep(1e6))',
];
