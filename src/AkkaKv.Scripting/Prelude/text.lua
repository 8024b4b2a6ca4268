-- The string library of Lua 5.1. It adds gmatch and gsub to the functions of LuaStringLibrary.
local box = ...
local host, whole = box.host, box.whole
local text, is_plain_replacement = host.text, host.is_plain_replacement
local may_match_nothing, gmatch_with_nothing, gsub_with_nothing = box.may_match_nothing, box.gmatch_with_nothing, box.gsub_with_nothing
local never_empty, count_pass = box.never_empty, box.count_pass
local error, getmetatable, next, type, math_type = error, getmetatable, next, type, math.type
local find, gmatch, gsub = string.find, string.gmatch, string.gsub

local library = host.string
box.base.string = library
box.native_find, box.native_match, box.native_format = find, string.match, string.format

library.dump = string.dump
library.gmatch = function(s, pattern)
    if never_empty[pattern] and type(s) == "string" then
        return gmatch(s, pattern)
    end
    s, pattern = text(s), text(pattern)
    if may_match_nothing(s, pattern) then
        return gmatch_with_nothing(s, pattern)
    end
    return gmatch(s, pattern)
end
library.gfind = library.gmatch

-- In a replacement, "%" before a non-digit stands for that character. At the end of the text it stands for the terminating zero byte.
local function plain_escape(c)
    if c == "" then
        return "\0"
    end
    if c == "%" or find(c, "^%d") then
        return nil
    end
    return c
end
library.gsub = function(s, pattern, replacement, count)
    if count == nil and never_empty[pattern] and is_plain_replacement(s, replacement) then
        return gsub(s, pattern, replacement)
    end
    local kind = type(replacement)
    if kind == "string" then
        if find(replacement, "%", 1, true) then
            replacement = gsub(replacement, "%%(.?)", plain_escape)
        end
    elseif kind == "function" then
        local f = replacement
        replacement = function(...)
            count_pass()
            return text((f(...)))
        end
    elseif kind == "table" then
        local t = replacement
        replacement = function(key)
            count_pass()
            return text(t[key])
        end
    elseif kind == "number" then
        replacement = text(replacement)
    else
        error("bad argument #3 to 'gsub' (string/function/table expected)", 2)
    end
    s, pattern, count = text(s), text(pattern), whole(count)
    if may_match_nothing(s, pattern) and (count == nil or math_type(count)) then
        return gsub_with_nothing(s, pattern, replacement, count)
    end
    return gsub(s, pattern, replacement, count)
end

-- Arithmetic on strings that can be converted to numbers.
local arithmetic = {
    __add = function(a, b) return a + b end,
    __sub = function(a, b) return a - b end,
    __mul = function(a, b) return a * b end,
    __div = function(a, b) return a / b end,
    __mod = function(a, b) return a % b end,
    __pow = function(a, b) return a ^ b end,
    __unm = function(a) return -a end,
}
local strings = getmetatable("")
for event, operate in next, arithmetic do
    strings[event] = function(a, b)
        local x, y = box.base.tonumber(a), box.base.tonumber(b)
        if x and y then
            return operate(x, y)
        end
        local other = type(a) == "string" and b or a
        local metatable = getmetatable(other)
        if type(other) ~= "string" and type(metatable) == "table" and metatable[event] then
            return metatable[event](a, b)
        end
        error("attempt to perform arithmetic on a " .. type(x and b or a) .. " value", 2)
    end
end

getmetatable("").__index = library
