-- Patterns that match the empty string. Lua 5.1 accepts an empty match right after another match, 5.4 does not: ('ab'):gsub('a*', 'x') is "xxbx" in 5.1 and "xbx" in 5.4.
local box = ...
local error, next, pcall, select, type = error, next, pcall, select, type
local find, gsub, sub = string.find, string.gsub, string.sub
local concat, pack, tonumber, unpack = table.concat, table.pack, tonumber, table.unpack
local count_pass = box.count_pass

-- Short patterns that are known never to match the empty string. Finding that out takes longer than most searches.
local never_empty, known_count = {}, 0
box.never_empty = never_empty
local function remember(pattern)
    if known_count == 256 then
        for known in next, never_empty do
            never_empty[known] = nil
        end
        known_count = 0
    end
    never_empty[pattern], known_count = true, known_count + 1
end

-- Whether a pattern can match the empty string after another match. Only a frontier (%f) can do so without matching an empty text. Invalid patterns are left
-- for 5.4 to report.
function box.may_match_nothing(s, pattern)
    if never_empty[pattern] or type(s) ~= "string" or type(pattern) ~= "string" then
        return false
    end
    if sub(pattern, 1, 1) ~= "^" then
        local valid, start = pcall(find, "", pattern)
        if valid and (start ~= nil or find(pattern, "%f", 1, true) ~= nil) then
            return true
        end
    end
    if #pattern <= 100 then
        remember(pattern)
    end
    return false
end

-- The replacement for a match, given the results of find.
local function replace(found, whole, replacement)
    local captures = found.n - 2
    if type(replacement) == "string" then
        if not find(replacement, "%", 1, true) then
            return replacement
        end
        local is_valid = true
        local text = gsub(replacement, "%%(.)", function(c)
            local number = tonumber(c)
            if not number then
                return c
            end
            if number == 0 or (number == 1 and captures == 0) then
                return whole
            end
            is_valid = is_valid and number <= captures
            return found[number + 2]
        end)
        if not is_valid then
            error("invalid capture index", 3)
        end
        return text
    end
    local value
    if captures == 0 then
        value = replacement(whole)
    else
        value = replacement(unpack(found, 3, found.n))
    end
    if not value then
        return whole
    end
    if type(value) ~= "string" then
        error("invalid replacement value (a " .. type(value) .. ")", 3)
    end
    return value
end

-- string.gsub; the replacement is a string or a function that returns one.
function box.gsub_with_nothing(s, pattern, replacement, limit)
    local pieces, count, position, length = {}, 0, 1, #s
    while not limit or count < limit do
        local found = pack(find(s, pattern, position))
        local first, last = found[1], found[2]
        if not first then
            break
        end
        count = count + 1
        count_pass()
        pieces[#pieces + 1] = sub(s, position, first - 1)
        pieces[#pieces + 1] = replace(found, sub(s, first, last), replacement)
        position = last + 1
        if last < first then
            if first > length then
                break
            end
            -- After an empty match, copy the next character and skip it.
            pieces[#pieces + 1] = sub(s, first, first)
            position = first + 1
        end
    end
    pieces[#pieces + 1] = sub(s, position)
    return concat(pieces), count
end

-- string.gmatch.
function box.gmatch_with_nothing(s, pattern)
    local position = 1
    local function take(first, last, ...)
        if not first then
            position = #s + 2
            return
        end
        position = last < first and first + 1 or last + 1
        if select("#", ...) == 0 then
            return sub(s, first, last)
        end
        return ...
    end
    return function() return take(find(s, pattern, position)) end
end
