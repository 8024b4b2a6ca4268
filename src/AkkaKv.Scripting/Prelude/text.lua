-- The string library of Lua 5.1.
local box = ...
local text, whole = box.text, box.whole
local may_match_nothing, gmatch_with_nothing, gsub_with_nothing = box.may_match_nothing, box.gmatch_with_nothing, box.gsub_with_nothing
local error, getmetatable, next, select, tonumber, type = error, getmetatable, next, select, tonumber, type
local math_type, mininteger = math.type, math.mininteger
local string, unpack = string, table.unpack
local byte, char, find, format, gmatch, gsub, match, rep, sub =
    string.byte, string.char, string.find, string.format, string.gmatch, string.gsub, string.match, string.rep, string.sub

local library = {}
box.base.string = library

library.dump = string.dump
library.len = function(s, ...) return string.len(text(s), ...) end
library.lower = function(s, ...) return string.lower(text(s), ...) end
library.upper = function(s, ...) return string.upper(text(s), ...) end
library.reverse = function(s, ...) return string.reverse(text(s), ...) end
library.rep = function(...)
    local s, count = ...
    if count == nil then
        return rep(...)
    end
    return rep(text(s), whole(count))
end
library.sub = function(...)
    local s, first, last = ...
    if first == nil then
        return sub(...)
    end
    return sub(text(s), whole(first), whole(last))
end
library.byte = function(s, first, last) return byte(text(s), whole(first), whole(last)) end

-- Clamps a start position past the end to the end. 5.4 would find nothing there, not even an empty match.
local function beginning(s, init)
    init = whole(init)
    if math_type(init) and type(s) == "string" and init > #s + 1 then
        return #s + 1
    end
    return init
end
library.find = function(s, pattern, init, plain)
    s = text(s)
    return find(s, text(pattern), beginning(s, init), plain)
end
library.match = function(s, pattern, init)
    s = text(s)
    return match(s, text(pattern), beginning(s, init))
end
library.gmatch = function(s, pattern)
    s, pattern = text(s), text(pattern)
    if may_match_nothing(s, pattern) then
        return gmatch_with_nothing(s, pattern)
    end
    return gmatch(s, pattern)
end
library.gfind = library.gmatch
library.char = function(...)
    local count = select("#", ...)
    local codes = { ... }
    for i = 1, count do
        local code = whole(codes[i])
        if math_type(code) and (code < 0 or code > 255) then
            error("bad argument #" .. i .. " to 'char' (invalid value)", 2)
        end
        codes[i] = code
    end
    return char(unpack(codes, 1, count))
end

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
    local kind = type(replacement)
    if kind == "string" then
        if find(replacement, "%", 1, true) then
            replacement = gsub(replacement, "%%(.?)", plain_escape)
        end
    elseif kind == "function" then
        local f = replacement
        replacement = function(...) return text((f(...))) end
    elseif kind == "table" then
        local t = replacement
        replacement = function(key) return text(t[key]) end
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

-- Arguments of %d and the like are cut to whole numbers; %s takes strings and numbers only.
local function argument_error(number, expected, value)
    return error("bad argument #" .. number .. " to 'format' (" .. expected .. " expected, got " .. (value == nil and "nil" or type(value)) .. ")", 3)
end

-- A string as %q writes it.
local escapes = { ['"'] = '\\"', ["\\"] = "\\\\", ["\n"] = "\\\n", ["\r"] = "\\r", ["\0"] = "\\000" }
local function quoted(s)
    return '"' .. gsub(s, '["\\\n\r\0]', escapes) .. '"'
end

-- Cuts a string at a zero byte, as C's printf does. 5.1 formats strings with printf, unless they have 100 bytes or more and the format has no precision.
local function printed(s, specification)
    if (#s < 100 or find(specification, ".", 1, true)) and find(s, "\0", 1, true) then
        return match(s, "^[^\0]*")
    end
    return s
end

local function to_number(value)
    return type(value) == "number" and value or type(value) == "string" and tonumber(value) or nil
end
library.format = function(pattern, ...)
    pattern = text(pattern)
    if type(pattern) ~= "string" then
        return format(pattern, ...)
    end
    local count = select("#", ...)
    local arguments = { ... }
    local number, position = 0, 1
    while true do
        local start, finish, conversion = find(pattern, "%%[-+ #0]*%d*%.?%d*(.?)", position)
        if not start then
            break
        end
        position = finish + 1
        if conversion == "%" and finish == start + 1 then
            -- A percent sign.
        else
            number = number + 1
            local value = arguments[number]
            if number > count then
                error("bad argument #" .. (number + 1) .. " to 'format' (no value)", 2)
            end
            local specification = sub(pattern, start, finish)
            if find(conversion, "^[cdiouxX]$") then
                local n = to_number(value)
                if not n then
                    argument_error(number + 1, "number", value)
                end
                arguments[number] = whole(n + 0.0)
                if conversion == "u" then
                    specification = sub(specification, 1, -2) .. "d"
                elseif conversion == "c" and arguments[number] == 0 then
                    specification, arguments[number] = "%s", ""
                end
            elseif find(conversion, "^[eEfgG]$") then
                local n = to_number(value)
                if not n then
                    argument_error(number + 1, "number", value)
                end
                arguments[number] = n + 0.0
            elseif conversion == "s" or conversion == "q" then
                value = text(value)
                if type(value) ~= "string" then
                    argument_error(number + 1, "string", value)
                end
                if conversion == "q" then
                    specification, arguments[number] = "%s", quoted(value)
                else
                    arguments[number] = printed(value, specification)
                end
            else
                error("invalid option '%" .. conversion .. "' to 'format'", 2)
            end
            if specification ~= sub(pattern, start, finish) then
                pattern = sub(pattern, 1, start - 1) .. specification .. sub(pattern, finish + 1)
                position = start + #specification
            end
        end
    end
    return format(pattern, unpack(arguments, 1, count))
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
