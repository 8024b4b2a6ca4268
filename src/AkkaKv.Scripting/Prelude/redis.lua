-- Adds the libraries of Redis, and makes everything that scripts can reach read-only.
local box = ...
local host, base, text, protect = box.host, box.base, box.host.text, box.protect
local error, pairs, setmetatable, type, select = error, pairs, setmetatable, type, select
local concat = table.concat

local redis = { call = host.call, pcall = host.pcall, acl_check_cmd = host.acl_check_cmd, sha1hex = host.sha1hex }
-- Only a scout has this.
redis.as_statement = box.as_statement

local function fail(message)
    error({ err = "ERR " .. message }, 0)
end
local function single_field(name)
    return function(...)
        local value = ...
        if select("#", ...) ~= 1 or type(value) ~= "string" then
            return { err = "ERR wrong number or type of arguments" }
        end
        if name == "err" then
            return { err = host.error_text(value) }
        end
        return { [name] = value }
    end
end
redis.error_reply = single_field("err")
redis.status_reply = single_field("ok")
redis.log = function(...)
    local level = ...
    if select("#", ...) < 2 then
        fail("redis.log() requires two arguments or more.")
    end
    if type(level) ~= "number" then
        fail("First argument must be a number (log level).")
    end
    level = box.whole(level)
    if level < 0 or level > 3 then
        fail(box.version_number >= 0x080000 and "Invalid log level." or "Invalid debug level.")
    end
    local parts = {}
    for i = 2, select("#", ...) do
        local part = text((select(i, ...)))
        if type(part) == "string" then
            parts[#parts + 1] = part
        end
    end
    host.log(level, concat(parts, " "))
end
redis.setresp = function(...)
    local version = ...
    if select("#", ...) ~= 1 then
        fail("redis.setresp() requires one argument.")
    end
    version = box.whole(base.tonumber(version))
    if version ~= 2 and version ~= 3 then
        fail("RESP version must be 2 or 3.")
    end
    host.setresp(version)
end
redis.set_repl = function(...)
    if select("#", ...) ~= 1 then
        fail("redis.set_repl() requires one argument.")
    end
    local flags = box.whole(base.tonumber((...)) or 0)
    if flags < 0 or flags > 3 then
        fail("Invalid replication flags. Use REPL_AOF, REPL_REPLICA, REPL_ALL or REPL_NONE.")
    end
    host.set_repl(flags)
end
redis.replicate_commands = function() return true end
redis.breakpoint = function() return false end
redis.debug = function() end
redis.REPL_NONE, redis.REPL_AOF, redis.REPL_SLAVE, redis.REPL_REPLICA, redis.REPL_ALL = 0.0, 1.0, 2.0, 2.0, 3.0
redis.LOG_DEBUG, redis.LOG_VERBOSE, redis.LOG_NOTICE, redis.LOG_WARNING = 0.0, 1.0, 2.0, 3.0
redis.REDIS_VERSION, redis.REDIS_VERSION_NUM = box.version, box.version_number
base.redis = redis
base.os = { clock = host.clock }

base.math, base.bit, base.cjson, base.cmsgpack, base.struct = host.math, host.bit, host.cjson, host.cmsgpack, host.struct
for _, name in ipairs({ "abs", "acos", "asin", "cos", "deg", "exp", "modf", "rad", "sin", "sqrt", "tan", "huge", "pi" }) do
    base.math[name] = math[name]
end
base.math.mod = base.math.fmod
box.native_max, box.native_min = math.max, math.min
base.cjson.new = function()
    local copy = {}
    for key, value in pairs(base.cjson) do
        copy[key] = value
    end
    return copy
end

-- All globals are read-only. The host sets KEYS and ARGV in the real table behind the proxy.
local globals = {}
for name, value in pairs(base) do
    globals[name] = type(value) == "table" and protect(value) or value
end
-- Valkey's name for the same table.
globals.server = globals.redis
local function missing(_, name)
    error("Script attempted to access nonexistent global variable '" .. tostring(text(name)) .. "'", 2)
end
setmetatable(globals, { __index = missing })
local front = protect(globals)
globals._G = front
local globals_metatable = protect({ __index = missing })
function box.metatable_of(value)
    if value == front then
        return globals_metatable
    end
end
-- What scripts see as the metatable of strings.
box.string_metatable = protect({ __index = globals.string })

-- The names of the C library functions in error messages.
local names = {}
for _, library in pairs({ _G, string, table, math, coroutine }) do
    for name, value in pairs(library) do
        if type(value) == "function" then
            names[name] = value
        end
    end
end
box.names = { _G = names }

-- The environment while a library loads: it can only register functions and log.
local at_load = setmetatable({
    register_function = function(...)
        local message = host.register_function(...)
        if message then
            fail(message)
        end
    end,
    as_statement = box.as_statement,
    log = redis.log,
    LOG_DEBUG = redis.LOG_DEBUG,
    LOG_VERBOSE = redis.LOG_VERBOSE,
    LOG_NOTICE = redis.LOG_NOTICE,
    LOG_WARNING = redis.LOG_WARNING,
    REDIS_VERSION = redis.REDIS_VERSION,
    REDIS_VERSION_NUM = redis.REDIS_VERSION_NUM,
}, { __index = missing })
local globals_at_load = setmetatable({ redis = protect(at_load) }, { __index = missing })
globals_at_load.server = globals_at_load.redis

-- Translated code calls library functions through these plain copies, which saves two lookups in proxies. They are empty while a library loads, so that such
-- calls then see the same environment as all other code.
local originals = {}
local function shortcut(original, lookup)
    local copy = setmetatable({}, { __index = lookup })
    originals[copy] = original
    return copy
end
box.functions = shortcut(base, front)
for _, name in ipairs({ "redis", "string", "table", "math", "bit", "cjson", "cmsgpack", "struct" }) do
    box[name] = shortcut(base[name], function(_, key) return front[name][key] end)
end

local front_metatable = getmetatable(front)
local function enter(environment)
    front_metatable.__index = environment
    for copy, original in pairs(originals) do
        for key, value in pairs(original) do
            copy[key] = environment == globals and type(value) == "function" and value or nil
        end
    end
end
function box.begin_load()
    enter(globals_at_load)
end
function box.end_load()
    enter(globals)
end
enter(globals)
box.globals, box.front = globals, front
