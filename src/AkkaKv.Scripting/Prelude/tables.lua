-- The table library of Lua 5.1. It adds the functions that call script code, and the rare ones, to those of LuaTableLibrary.
local box = ...
local error, next, select, type = error, next, select, type
local math_type, sort, count_pass = math.type, table.sort, box.count_pass
local rawget, rawlen, rawset, metatable_of = rawget, rawlen, rawset, debug.getmetatable

local function check_table(t, name)
    if type(t) ~= "table" then
        error("bad argument #1 to '" .. name .. "' (table expected, got " .. (t == nil and "no value" or type(t)) .. ")", 3)
    end
end

local library = box.host.table
box.base.table = library

library.foreach = function(t, f)
    check_table(t, "foreach")
    for key, value in next, t do
        count_pass()
        local result = f(key, value)
        if result ~= nil then
            return result
        end
    end
end
library.foreachi = function(t, f)
    check_table(t, "foreachi")
    for i = 1, rawlen(t) do
        count_pass()
        local result = f(i, rawget(t, i))
        if result ~= nil then
            return result
        end
    end
end
library.setn = function(t)
    check_table(t, "setn")
    error("'setn' is obsolete", 2)
end
library.maxn = function(t)
    check_table(t, "maxn")
    local max = 0
    for key in next, t do
        if math_type(key) and key > max then
            max = key
        end
    end
    return max
end
library.sort = function(...)
    local t = ...
    if type(t) ~= "table" or not metatable_of(t) then
        return sort(...)
    end
    -- Sorts a copy, because 5.4 would call metamethods. The length of a table with gaps can be far beyond its size.
    local sorted = {}
    for i = 1, rawlen(t) do
        count_pass()
        sorted[i] = rawget(t, i)
    end
    sort(sorted, select(2, ...))
    for i = 1, #sorted do
        rawset(t, i, sorted[i])
    end
end

-- LuaTableLibrary calls this for elements that only __index gives, and reports a failure in its own words.
local assert, concat, text = assert, table.concat, box.host.text
function box.concat_through_index(t, separator, first, last)
    local parts = {}
    for i = first, last do
        parts[#parts + 1] = assert(text(t[i]))
        box.count_pass()
    end
    return concat(parts, separator)
end
