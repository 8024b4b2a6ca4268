local r, s = {}, 'abcde' for i = -7, 7 do for j = -7, 7 do r[#r+1] = s:sub(i, j) .. '|' .. table.concat({s:byte(i, j)}, ',') end end return r
----
local r, s = {}, 'a:b:' for i = -6, 7 do r[#r+1] = {s:find(':', i, true)} r[#r+1] = {s:find('', i)} r[#r+1] = {s:find('(%a)', i)} r[#r+1] = {s:match('.?', i)} end return r
----
return {select('#', string.find('a', 'b')), select('#', string.match('a', 'b')), string.find(12345, 34), string.find('a\0b', '\0', 1, true)}
----
return {('aZ@[`{\200'):upper(), ('aZ@[`{\200'):lower(), ('ab'):rep(0), (''):rep(5), ('ab'):rep(-1), string.reverse(12.5)}
----
local r = {} for _, x in ipairs({0, 0.5, 1.5, 2.5, 0.125, 0.375, -0.001, 1e-9, 1e-10, 2.675, 999999999.9999999, 1e9, 1/3, -7.995, 1e300, 1/0}) do
  r[#r+1] = string.format('%.0f %.1f %.2f %f %.9f %.12f', x, x, x, x, x, x)
end return r
----
local r = {} for i = 1, 2000 do local x = (i * 7919 % 1000 - 500) / 2 ^ (i % 40) + 1 / 1024 r[i] = string.format('%.' .. i % 10 .. 'f', x) end return r
----
local r = {} for _, x in ipairs({0, -1, 99999999999999, 1e14, -1e14, 1e15, 0.1, 1e-5, 123456789012345.5, 1234567890123.25, 2^63, 1/0, -1/0}) do r[#r+1] = x .. '' end return r
----
return string.format('%')
----
return string.format('%y', 1)
----
return {tostring(math.ceil(0)), tostring(math.ceil(-0.5)), math.floor('2.5'), redis.call('incrby', KEYS[1] .. 'ceil', math.ceil(0))}
----
return {tonumber(' -ff ', 16) > 1e19, tostring(tonumber('0xg', 16)), tostring(tonumber('1.5', 8)), tonumber(11, 2), tostring(tonumber(' -INF ')), tostring(tonumber({}))}
----
return tonumber('1', 99)
----
return {select(-1, 'a', 'b'), select(2.9, 'a', 'b'), select('#', select(5, 'a'))}
----
return select(-3, 'a', 'b')
----
local t = {1, 2, 3} table.insert(t, 2, 'x') table.insert(t, 0, 'y') return {t[0], t[1], t[2], t[3], t[4], t[5], table.remove(t, 2), #t}
----
return table.insert({}, 1, 2, 3)
----
return bit.bor(1, 'a', 'b')
----
-- Concatenation.
local function two() return 'a', 'b' end local function dots(...) return ... .. '-' .. ... end return {two() .. two(), dots('x', 'y'), 1 + 2 .. 3 * 4, 'a' .. 'b' == 'ab'}
----
local s, n = 'a', 0 local function f() n = n + 1 end s = s .. 'b' (f)() s = s .. 'c'
(f)() return {s, n}
----
local t = setmetatable({}, {__concat = function(a, b) return (type(a) == 'table' and 'T' or a) .. (type(b) == 'table' and 'T' or b) end}) return 'a' .. 1 .. t .. 'b' .. 2
----
local t = setmetatable({}, {__concat = function(a, b) return type(a) .. type(b) end}) return {1 .. t, t .. 2, 3 .. t .. 4 .. 5}
----
local a, b, c = 'a', 'b', 'c' local function f() return a .. b .. c end local r = f() c, b = 1, 2 return r .. f()
----
local s, r = 'a', '' for i = 1, 3 do r = r .. (s .. s) s = i end return r
----
local a, b, n = 'x' and 1, ('y'):len(), 2 local c = n return {a .. a, b .. b, c .. c}
----
local a, b, c = nil, 'b', {} return a .. b .. c
----
local a, b = true, 'b' return a .. b .. b
----
local t = {}
local s = 'a' ..
  t.x ..
  'b'
----
-- The position of an error from a library function.
local function f()
  return 1 + string.len({})
end
f()
----
return {select(2, pcall(function() string.sub() end)), select(2, coroutine.resume(coroutine.create(function() math.floor({}) end)))}
----
return string.find('a', '[')
----
return string.gsub('a', '.', function() return math.floor({}) end)
----
-- Scripts may use any name.
local __join, __tick, __string, __passes_left = 1, 2, 3, 4 for i = 1, 2 do __join = __join .. string.rep('x', i) end return {__join, __tick, __string, __passes_left}
----
local string, type, KEYS = {sub = function() return 'mine' end}, tostring, {'own'} return {string.sub('abc', 1), type(5), KEYS[1]}
----
return string.nosuch('a')
