-- The helpers by which translated code gives operators and statements the meaning that they have in Lua 5.1. LuaHelpers lists them.
local box = ...
local error, rawequal, rawget, rawlen, select, type = error, rawequal, rawget, rawlen, select, type
local format, gmatch, metatable_of = string.format, string.gmatch, debug.getmetatable
local handover, text = box.handover, box.host.text

box.join, box.tick = box.host.join, box.host.tick
box.raw_metatable, box.strings = metatable_of, metatable_of("")

-- Lets the server interrupt those loops of the prelude whose length a script decides. Translated code counts its own passes.
local passes, tick = 0, box.tick
function box.count_pass()
    passes = passes + 1
    if passes % 10000 == 0 then
        tick()
    end
end

local function has_concat(value)
    local metatable = metatable_of(value)
    return metatable and rawget(metatable, "__concat") ~= nil
end

-- The name of an operand in error messages, or "".
local function name_of(descriptions, position)
    for name in gmatch(descriptions .. "\n", "([^\n]*)\n") do
        position = position - 1
        if position == 0 then
            return name
        end
    end
end

-- Concatenates from the right what the host has declined. It has left the number of operands, the operands, and their descriptions.
function box.join_others()
    local operands = handover[3]
    handover[3] = false
    local count = operands[1]
    local right = operands[count + 1]
    for position = count - 1, 1, -1 do
        local left = operands[position + 1]
        local is_plain = not has_concat(left) and not has_concat(right)
        if is_plain then
            left, right = text(left), text(right)
        end
        if is_plain and (type(left) ~= "string" or type(right) ~= "string") then
            local is_right = type(left) == "string"
            local kind, name = type(left), name_of(operands[count + 2], is_right and position + 1 or position)
            if is_right then
                kind = type(right)
            end
            error(name ~= "" and format("attempt to concatenate %s (a %s value)", name, kind) or format("attempt to concatenate a %s value", kind), 2)
        end
        right = left .. right
    end
    return right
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
