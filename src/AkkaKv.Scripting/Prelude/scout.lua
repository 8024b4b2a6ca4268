-- Only in the state of a LuaScout: suspends the script at each call of a command.
local box = ...
local host = box.host
local create, resume, running, status, yield = coroutine.create, coroutine.resume, coroutine.running, coroutine.status, coroutine.yield
local announce, error = host.pcall, error
local script

-- The host sees each call twice. The first time it takes the words, and the second time it has the reply.
local function suspending(call, uses_reply)
    return function(...)
        if running() ~= script then
            error("a scout cannot be suspended inside a coroutine of its script")
        end
        local answer = announce(...)
        local is_malformed = answer.err ~= nil
        if not is_malformed then
            yield(uses_reply)
        end
        return call(...)
    end
end

local statements = {}
for _, name in ipairs({ "call", "pcall" }) do
    local call = host[name]
    host[name] = suspending(call, true)
    statements[host[name]] = suspending(call, false)
end

-- CallStatementMarker passes each function through this one whose results the script drops.
function box.as_statement(callee)
    return statements[callee] or callee
end

-- Returns a function that runs the script up to its next call, and tells whether it uses the reply. That function fails once the script has ended.
function box.suspendable(body)
    script = create(body)
    return function(...)
        local _, uses_reply = resume(script, ...)
        if status(script) ~= "suspended" then
            error("the script has ended")
        end
        return uses_reply
    end
end
