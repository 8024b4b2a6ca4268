-- The base library of Lua 5.1 and Redis. Runs once in a fresh Lua 5.4 state, before any script. The files of the prelude share "box".
local box = ...
local host = box.host

local assert, error, getmetatable, next, pcall, rawget, rawset, rawlen = assert, error, getmetatable, next, pcall, rawget, rawset, rawlen
local select, setmetatable, tonumber, tostring, type, xpcall = select, setmetatable, tonumber, tostring, type, xpcall
local collectgarbage, rawequal, ipairs = collectgarbage, rawequal, ipairs
local unpack, concat = table.unpack, table.concat
local find, format, gmatch, gsub, match, lower = string.find, string.format, string.gmatch, string.gsub, string.match, string.lower
local math_type, tointeger, ceil, floor = math.type, math.tointeger, math.ceil, math.floor
local getinfo, metatable_of = debug.getinfo, debug.getmetatable
local coroutine = coroutine

local READONLY = "Attempt to modify a readonly table"
local PRELUDE = "=[redis]"

-- Formats numbers as Lua 5.1 does.
local function text(value)
    if math_type(value) then
        return format("%.14g", value)
    end
    return value
end
box.text = text

-- Converts a number to an integer argument: 5.1 truncates a fraction, which 5.4 would refuse.
function box.whole(value)
    if math_type(value) ~= "float" then
        return value
    end
    local whole = tointeger(value)
    if whole then
        return whole
    end
    return tointeger(value < 0 and ceil(value) or floor(value)) or math.mininteger
end

-- Prepares an operand of "..". The name is for error messages.
function box.operand(value, name)
    local kind = type(value)
    if kind == "string" then
        return value
    end
    if kind == "number" then
        return format("%.14g", value)
    end
    if kind == "table" then
        return value
    end
    error(name and format("attempt to concatenate %s (a %s value)", name, kind) or format("attempt to concatenate a %s value", kind), 2)
end

-- Replaces "#" in chunks that mention __len, which 5.1 ignores for tables.
function box.length(value, name)
    local kind = type(value)
    if kind == "string" or kind == "table" then
        return rawlen(value) + 0.0
    end
    error(name and format("attempt to get length of %s (a %s value)", name, kind) or format("attempt to get length of a %s value", kind), 2)
end

-- The metamethod that both operands share for an event. 5.1 calls it only if it is the same function.
local function common_event(a, b, event)
    local first, second = metatable_of(a), metatable_of(b)
    local f = first and second and rawget(first, event)
    return f and rawequal(f, rawget(second, event)) and f or nil
end

-- Replaces comparisons in chunks that mention their metamethods. Without __le, a <= b means not (b < a).
function box.compare(a, operator, b)
    local is_negated = operator == "~="
    if is_negated or operator == "==" then
        local is_equal = rawequal(a, b)
        if not is_equal and type(a) == "table" and type(b) == "table" then
            local f = common_event(a, b, "__eq")
            is_equal = f and f(a, b) and true or false
        end
        return is_equal ~= is_negated
    end
    if operator == ">" or operator == ">=" then
        a, b = b, a
    end
    local is_strict = operator == "<" or operator == ">"
    local kind = type(a)
    if kind == type(b) then
        if kind == "number" or kind == "string" then
            if is_strict then
                return a < b
            end
            return a <= b
        end
        local f = common_event(a, b, is_strict and "__lt" or "__le")
        if f then
            return f(a, b) and true or false
        end
        f = not is_strict and common_event(a, b, "__lt")
        if f then
            return not f(b, a)
        end
        error(format("attempt to compare two %s values", kind), 2)
    end
    error(format("attempt to compare %s with %s", kind, type(b)), 2)
end

-- The table "arg" of a variadic function.
function box.arguments(...)
    return { n = select("#", ...), ... }
end

box.select = select

-- The step of a numeric for loop. 5.4 refuses 0, while 5.1 treats it as a downward step that never advances. A tiny negative step has the same effect.
function box.step(value)
    return value == 0 and -5e-324 or value
end

-- Patterns of the error messages that 5.1 words differently.
local other_words = {
    ["bad 'for' (%l[%l ]+) %(number expected, got .*%)$"] = "'for' %1 must be a number",
    ["'__index' chain too long; possible loop$"] = "loop in gettable",
    ["'__newindex' chain too long; possible loop$"] = "loop in settable",
    ["invalid capture index %%%d+$"] = "invalid capture index",
    ["malformed pattern %(missing arguments to '%%b'%)$"] = "unbalanced pattern",
    ["invalid conversion specification: '.*'$"] = "invalid format (width or precision too long)",
}
local function in_other_words(message)
    for pattern, words in next, other_words do
        message = gsub(message, pattern, words)
    end
    return message
end

-- Rewrites an error message of the virtual machine in 5.1's wording and word order.
local function reword(message)
    if type(message) ~= "string" then
        return message
    end
    message = in_other_words(message)
    local before, action, value, name = match(message, "^(.-)attempt to (%l[%l ]-) (an? [%a ]+ value) %((.+)%)$")
    if not action then
        return message
    end
    if find(name, "^constant ") or find(name, "^metamethod ") then
        return before .. "attempt to " .. action .. " " .. value
    end
    return before .. "attempt to " .. action .. " " .. name .. " (" .. value .. ")"
end

-- The first frame at or above a level that is not part of the prelude.
local function script_frame(level)
    level = level + 1
    while true do
        local frame = getinfo(level, "Sl")
        if not frame or frame.source ~= PRELUDE then
            return frame, level
        end
        level = level + 1
    end
end

-- Called from a message handler at the point where an error is raised. If the prelude called a C library function, the error gets the script's line, as if the
-- script had called that function directly.
local function at_raise_below(message)
    local rest = type(message) == "string" and match(message, "^%[redis%]:%d+: (.*)$")
    if not rest then
        return reword(message)
    end
    rest = in_other_words(rest)
    local raiser = getinfo(3, "S")
    local frame = script_frame(raiser and raiser.what == "C" and 4 or 3)
    if frame and frame.currentline > 0 then
        return frame.short_src .. ":" .. text(frame.currentline) .. ": " .. rest
    end
    return rest
end
local function at_raise(message)
    message = at_raise_below(message)
    return message
end

-- Read-only tables: an empty proxy in front of the real table.
local real_of = setmetatable({}, { __mode = "k" })
local function refuse_change()
    error(READONLY, 2)
end

function box.protect(real)
    local front = setmetatable({}, { __index = real, __newindex = refuse_change })
    real_of[front] = real
    return front
end

local base = {}
box.base = base

base._VERSION = "Lua 5.1"
base.assert = function(...)
    local value, message = ...
    if value or select("#", ...) == 0 then
        return assert(...)
    end
    if message == nil then
        message = "assertion failed!"
    end
    if type(message) == "string" or math_type(message) then
        error(text(message), 2)
    end
    error("bad argument #2 to 'assert' (string expected, got " .. type(message) .. ")", 2)
end
base.error = function(message, level)
    if math_type(message) then
        message = text(message)
    end
    level = level == nil and 1 or box.whole(level)
    error(message, level ~= 0 and level + 1 or 0)
end
base.rawequal = rawequal
base.select = function(index, ...)
    if math_type(index) == "float" then
        index = box.whole(index)
    end
    return select(index, ...)
end
base.type = type

-- Copies a table's raw elements, because 5.1's library functions ignore metatables.
function box.raw_copy(t, first, last)
    local copy = {}
    -- A larger range is not copied: the caller fails with an error for it anyway.
    if math_type(first) and math_type(last) and last - first < 1000000 then
        for i = first, last do
            copy[i] = rawget(t, i)
        end
    end
    return copy, first, last
end

local function protected_next(t, key)
    return next(real_of[t] or t, key)
end
base.next = protected_next
local function wrong_table(name, count, value)
    error("bad argument #1 to '" .. name .. "' (table expected, got " .. (count == 0 and "no value" or type(value)) .. ")", 3)
end

-- 5.1 ignores __index for missing elements.
local function next_element(t, index)
    index = index + 1
    local value = rawget(t, index)
    if value ~= nil then
        return index, value
    end
end
base.ipairs = function(...)
    local t = ...
    if type(t) ~= "table" then
        wrong_table("ipairs", select("#", ...), t)
    end
    if metatable_of(t) then
        return next_element, t, 0
    end
    return ipairs(t)
end
base.pairs = function(...)
    local t = ...
    if type(t) == "table" then
        if real_of[t] then
            return protected_next, t, nil
        end
        return next, t, nil
    end
    wrong_table("pairs", select("#", ...), t)
end

base.rawget = function(t, key)
    return rawget(real_of[t] or t, key)
end
base.rawset = function(t, key, value)
    if real_of[t] then
        error(READONLY, 0)
    end
    return rawset(t, key, value)
end
base.getmetatable = function(...)
    local value = ...
    if real_of[value] then
        return box.metatable_of(value)
    end
    if type(value) == "string" then
        return box.string_metatable
    end
    return getmetatable(...)
end
base.setmetatable = function(...)
    local t, metatable = ...
    if real_of[t] then
        error(READONLY, 0)
    end
    -- Tables have no finalizers in 5.1, but 5.4 would register one if __gc is set now.
    if type(metatable) == "table" and rawget(metatable, "__gc") ~= nil then
        local finalizer = rawget(metatable, "__gc")
        rawset(metatable, "__gc", nil)
        local ok, message = pcall(setmetatable, t, metatable)
        rawset(metatable, "__gc", finalizer)
        if not ok then
            error(message, 2)
        end
        return t
    end
    return setmetatable(...)
end

base.tostring = function(...)
    local value = ...
    if math_type(value) then
        return format("%.14g", value)
    end
    local metatable = type(value) == "table" and metatable_of(value)
    if metatable then
        -- 5.4 requires __tostring to return a string, and also uses __name.
        local f = rawget(metatable, "__tostring")
        if f then
            return (f(value))
        end
        return format("table: %p", value)
    end
    return tostring(...)
end

-- Parses digits in a radix like C's strtoul: a negative number wraps around 2^64, and a larger one saturates.
local function from_digits(digits, radix)
    if radix == 16 and type(digits) == "string" then
        digits = gsub(digits, "^(%s*[+-]?)0[xX](%x)", "%1%2")
    end
    local number = tonumber(digits, radix)
    if not number then
        return nil
    end
    local size = 0.0
    for digit in gmatch(digits, "%w") do
        size = size * radix + tonumber(digit, 36)
    end
    if size >= 2.0 ^ 64 then
        return 2.0 ^ 64
    end
    -- A number that uses all 64 bits is halved first, keeping the lowest bit so that it rounds the same way.
    return number >= 0 and number + 0.0 or ((number >> 1 | number & 1) + 0.0) * 2.0
end
base.tonumber = function(...)
    local value, radix = ...
    if radix == nil or radix == 10 then
        if type(value) == "number" then
            return value
        end
        if type(value) == "string" then
            local number = tonumber(value)
            if number == 0 then
                -- Lua 5.4 reads "-0" as an integer, which has no sign.
                return match(value, "^%s*%-") and -0.0 or 0.0
            end
            if number then
                return number + 0.0
            end
            local sign, word = match(lower(value), "^%s*([+-]?)(%a+)%s*$")
            if word == "inf" or word == "infinity" then
                return sign == "-" and -math.huge or math.huge
            end
            if word == "nan" then
                -- 0 / 0 gives a NaN with the sign bit set.
                return sign == "-" and 0 / 0 or -(0 / 0)
            end
            return nil
        end
        if select("#", ...) == 0 then
            return tonumber()
        end
        return nil
    end
    return from_digits(text(value), box.whole(radix))
end

base.unpack = function(t, first, last)
    first, last = box.whole(first), box.whole(last)
    if type(t) == "table" and metatable_of(t) then
        t, first, last = box.raw_copy(t, first or 1, last or rawlen(t))
    end
    return unpack(t, first, last)
end

base.collectgarbage = function(option)
    -- Scripts may not control how often garbage is collected.
    if option == "count" then
        return collectgarbage("count")
    end
    if option == nil or option == "collect" then
        collectgarbage("collect")
        return 0
    end
    if option == "step" then
        return collectgarbage("step")
    end
    if option == "stop" or option == "restart" or option == "setpause" or option == "setstepmul" then
        return 0
    end
    error("bad argument #1 to 'collectgarbage' (invalid option '" .. tostring(option) .. "')", 2)
end
base.gcinfo = function()
    return floor(collectgarbage("count")) + 0.0
end

local function finish(ok, first, ...)
    if ok then
        return true, first, ...
    end
    if type(first) == "table" and not real_of[first] then
        local message = first.err
        if type(message) == "string" then
            return false, message
        end
        return false, first
    end
    return false, first
end
base.pcall = function(f, ...)
    return finish(xpcall(f, at_raise, ...))
end
base.xpcall = function(f, handler)
    return xpcall(f, function(message)
        message = at_raise_below(message)
        return handler(message)
    end)
end

local function finish_resume(ok, first, ...)
    if ok then
        return true, first, ...
    end
    return false, reword(first)
end
base.coroutine = {
    create = coroutine.create,
    resume = function(...)
        return finish_resume(coroutine.resume(...))
    end,
    running = function()
        local thread, is_main = coroutine.running()
        if not is_main then
            return thread
        end
    end,
    status = coroutine.status,
    wrap = coroutine.wrap,
    yield = coroutine.yield,
}

base.loadstring = function(code, name)
    code = text(code)
    if type(code) ~= "string" then
        error("bad argument #1 to 'loadstring' (string expected, got " .. (code == nil and "no value" or type(code)) .. ")", 2)
    end
    return host.load(code, name or code)
end
base.load = function(reader, name)
    if type(reader) ~= "function" then
        error("bad argument #1 to 'load' (function expected, got " .. (reader == nil and "no value" or type(reader)) .. ")", 2)
    end
    local pieces = {}
    while true do
        local piece = text(reader())
        if piece == nil or piece == "" then
            break
        end
        if type(piece) ~= "string" then
            error("reader function must return a string", 2)
        end
        pieces[#pieces + 1] = piece
    end
    return host.load(concat(pieces), name or "=(load)")
end

-- The position of an error: the script's frame, skipping at most one C function.
local function frame_of_error()
    local frame, level = script_frame(3)
    if frame and frame.what == "C" then
        frame = script_frame(level)
    end
    return frame
end

-- Converts any raised value into the table for the error reply.
function box.handler(raised)
    local killed = host.killed()
    local result
    if killed then
        result = { err = killed }
    elseif type(raised) == "table" and not real_of[raised] then
        result = raised
    else
        local message = at_raise_below(text(raised))
        result = { err = "ERR " .. tostring(message) }
    end
    local frame = frame_of_error()
    if frame then
        rawset(result, "source", frame.source)
        rawset(result, "line", frame.currentline)
    end
    return result
end

-- Host functions return an error as their first result. It is raised with the position that a direct call of C would give.
local function raise_or_return(message, ...)
    if message then
        error(message, 2)
    end
    return ...
end
function box.raising(f)
    return function(...)
        return raise_or_return(f(...))
    end
end
