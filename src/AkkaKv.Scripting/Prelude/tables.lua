-- The table library of Lua 5.1. It uses raw access, where 5.4's functions would call metamethods.
local box = ...
local text, whole = box.text, box.whole
local error, next, select, type = error, next, select, type
local math_type = math.type
local rawget, rawlen, metatable_of = rawget, rawlen, debug.getmetatable
local rawset, raw_copy = box.base.rawset, box.raw_copy
local concat, insert, remove, sort, unpack = table.concat, table.insert, table.remove, table.sort, table.unpack

local function check_table(t, name)
    if type(t) ~= "table" then
        error("bad argument #1 to '" .. name .. "' (table expected, got " .. (t == nil and "no value" or type(t)) .. ")", 3)
    end
end

local library = {}
box.base.table = library

library.concat = function(t, separator, first, last)
    if type(t) ~= "table" then
        return concat(t)
    end
    first, last = whole(first) or 1, whole(last) or rawlen(t)
    separator = text(separator) or ""
    if type(first) ~= "number" or type(last) ~= "number" then
        return concat(t, separator, first, last)
    end
    if metatable_of(t) then
        t = raw_copy(t, first, last)
    end
    for i = first, last do
        if math_type(t[i]) then
            local copy = {}
            for j = first, last do
                copy[j] = text(t[j])
            end
            t = copy
            break
        end
    end
    for i = first, last do
        local kind = type(t[i])
        if kind ~= "string" then
            error("invalid value (" .. kind .. ") at index " .. text(i) .. " in table for 'concat'", 2)
        end
    end
    return concat(t, separator, first, last)
end
library.foreach = function(t, f)
    check_table(t, "foreach")
    for key, value in next, t do
        local result = f(key, value)
        if result ~= nil then
            return result
        end
    end
end
library.foreachi = function(t, f)
    check_table(t, "foreachi")
    for i = 1, rawlen(t) do
        local result = f(i, rawget(t, i))
        if result ~= nil then
            return result
        end
    end
end
library.getn = function(t)
    check_table(t, "getn")
    return rawlen(t)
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
library.insert = function(...)
    local count = select("#", ...)
    if count == 3 then
        local t, position, value = ...
        if type(t) == "table" and math_type(position) then
            position = whole(position)
            local last = rawlen(t) + 1
            if position > last then
                last = position
            end
            if metatable_of(t) then
                for i = last, position + 1, -1 do
                    rawset(t, i, rawget(t, i - 1))
                end
                rawset(t, position, value)
                return
            end
            for i = last, position + 1, -1 do
                t[i] = t[i - 1]
            end
            t[position] = value
            return
        end
    elseif count ~= 2 then
        check_table((...), "insert")
        error("wrong number of arguments to 'insert'", 2)
    else
        local t, value = ...
        if type(t) == "table" and metatable_of(t) then
            rawset(t, rawlen(t) + 1, value)
            return
        end
    end
    return insert(...)
end
library.remove = function(t, position)
    if type(t) ~= "table" then
        return remove(t)
    end
    local last = rawlen(t)
    position = whole(position) or last
    if position < 1 or position > last then
        return
    end
    if not metatable_of(t) then
        return remove(t, position)
    end
    local value = rawget(t, position)
    for i = position, last do
        rawset(t, i, rawget(t, i + 1))
    end
    return value
end
library.sort = function(...)
    local t = ...
    if type(t) ~= "table" or not metatable_of(t) then
        return sort(...)
    end
    local sorted = raw_copy(t, 1, rawlen(t))
    sort(sorted, select(2, ...))
    for i = 1, #sorted do
        rawset(t, i, sorted[i])
    end
end
