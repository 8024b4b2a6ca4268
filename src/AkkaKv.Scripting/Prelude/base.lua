-- The base library of Lua 5.1 and Redis. It adds to the functions of LuaBaseLibrary.
local box = ...
local host = box.host

local assert, error, getmetatable, next, pcall, rawget, rawset = assert, error, getmetatable, next, pcall, rawget, rawset
local select, setmetatable, tostring, type, xpcall = select, setmetatable, tostring, type, xpcall
local collectgarbage, ipairs, concat, format = collectgarbage, ipairs, table.concat, string.format
local math_type, tointeger, ceil, floor = math.type, math.tointeger, math.ceil, math.floor
local metatable_of, coroutine = debug.getmetatable, coroutine
local text, count_pass, real_of, reword, at_raise_below = host.text, box.count_pass, box.real_of, box.reword, box.at_raise_below

local READONLY = "Attempt to modify a readonly table"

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

-- Read-only tables: an empty proxy in front of the real table.
local function refuse_change()
    error(READONLY, 2)
end

function box.protect(real)
    local front = setmetatable({}, { __index = real, __newindex = refuse_change })
    real_of[front] = real
    return front
end

local base = host.base
box.base = base

base._VERSION = "Lua 5.1"
base.assert = function(...)
    if ... then
        return ...
    end
    if select("#", ...) == 0 then
        return assert()
    end
    local _, message = ...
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
base.type = type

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
    local kind = type(value)
    if kind == "string" then
        return value
    end
    if kind == "number" then
        return (text(value))
    end
    local metatable = kind == "table" and metatable_of(value)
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

-- As in Redis, pcall returns the text of a command's error instead of its table.
local function caught(raised)
    if type(raised) == "table" and not real_of[raised] then
        local message = raised.err
        return type(message) == "string" and message or raised
    end
    return (at_raise_below(raised))
end
base.pcall = function(f, ...)
    return xpcall(f, caught, ...)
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
        count_pass()
    end
    return host.load(concat(pieces), name or "=(load)")
end
