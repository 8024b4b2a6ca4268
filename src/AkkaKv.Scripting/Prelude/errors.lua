-- Errors with the wording and positions of Lua 5.1. The files of the prelude run once in a fresh Lua 5.4 state, before any script, and share "box".
local box = ...
local host = box.host
local error, next, rawset, tostring, type = error, next, rawset, tostring, type
local find, gsub, match, getinfo, text = string.find, string.gsub, string.match, debug.getinfo, host.text

local PRELUDE = "=[redis]"

-- Maps each read-only proxy to its real table.
local real_of = setmetatable({}, { __mode = "k" })
box.real_of = real_of

-- A host function that fails puts its error into this table (HandoverSlot has the indexes), and has Lua close the table when the function has returned.
local function raise_for_host(handover)
    local raised = handover[1]
    handover[1] = false
    error(raised, handover[2] and 3 or 0)
end
box.handover = setmetatable({ false, false, false }, { __close = raise_for_host })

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

-- The first frame at or above a level that belongs neither to the prelude nor to a host function that has failed.
local function script_frame(level)
    level = level + 1
    while true do
        local frame = getinfo(level, "Slf")
        if not frame or frame.source ~= PRELUDE then
            return frame, level
        end
        level = level + (frame.func == raise_for_host and 2 or 1)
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
box.reword, box.at_raise_below = reword, at_raise_below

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
