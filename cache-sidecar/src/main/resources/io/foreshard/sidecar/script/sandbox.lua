-- Runs one script of a client. The script sees only the globals that are listed here, so it reaches neither Java nor files nor the network.
-- Returns true and the script's result, or false, an error and the line at which it was raised. A refusal has the name of a Script.Obstacle instead of a line.
local script, keys, arguments, command, is_allowed, sha1, is_overdue, is_quick, library,
    max_instructions, max_bytes, max_peak_bytes, max_operands, hides_extras = ...
-- The script can replace the functions of string, table and math, so the checks use only these copies.
local max, abs = math.max, math.abs
local sethook, getinfo, gcinfo, select, type, error, pcall = debug.sethook, debug.getinfo, gcinfo, select, type, error, pcall
local getlocal = debug.getlocal
local format, rep, gsub, find, match, gmatch = string.format, string.rep, string.gsub, string.find, string.match, string.gmatch
local concat, sort, insert, remove = table.concat, table.sort, table.insert, table.remove

local MAX_PATTERN_LENGTH, MAX_SHIFTED = 1024, 1e6
local refusal, obstacle

local function refuse(why, kind)
    if not refusal then refusal, obstacle = why, kind or 'FINAL' end
    error(refusal, 0)
end

local function stop(limit, kind)
    refuse('the script exceeded its limit of ' .. limit, kind)
end

-- Stands in for a function that Redis has. A script that went on without it would give a wrong answer.
local function lacking(name)
    return function() refuse("scripts cannot use '" .. name .. "'", 'FUNCTION') end
end

-- The library builds a string from pieces and through a buffer, and so briefly needs three times its size.
local function fits(bytes)
    return gcinfo() * 1024 + bytes <= max_bytes and gcinfo() * 1024 + 3 * bytes <= max_peak_bytes
end

local function reserve(bytes, caller)
    if not fits(bytes) then
        collectgarbage()
        if is_overdue() then stop('time') end
        if not fits(bytes) then stop(caller and 'memory in ' .. caller or 'memory', 'MEMORY') end
    end
end

-- One instruction can join many strings, which takes their size twice. Its operands are among the temporaries of the function that the hook has interrupted.
local function reserve_join()
    local bytes, index, name, value = 0, 1, getlocal(3, 1)
    while name do
        if name == '(*temporary)' and type(value) == 'string' then bytes = bytes + #value end
        index = index + 1
        name, value = getlocal(3, index)
    end
    if gcinfo() * 1024 + 2 * bytes <= max_peak_bytes then return end
    collectgarbage()
    if gcinfo() * 1024 + 2 * bytes > max_peak_bytes then stop('memory in a concatenation', 'MEMORY') end
end

-- It runs before every instruction, because a string can double in one. After a refusal every instruction fails, so pcall cannot hide that.
local instructions, max_kib, line = 0, max_bytes / 1024, 1
local max_unjoined_kib = max_peak_bytes / (1 + 2 * max_operands) / 1024
local function hook(event, new_line)
    if event == 'line' then
        -- "return redis.call(...)" leaves no frame from which an error could learn its line. Following lines is slow, so it ends after a while.
        if getinfo(2, 'S').source == '@user_script' then line = new_line end
        if instructions > 10000 then sethook(hook, '', 1) end
        return
    end
    instructions = instructions + 1
    if refusal or instructions > max_instructions then stop('instructions') end
    if instructions % 64 == 0 and is_overdue() then stop('time') end
    if gcinfo() > max_kib then reserve(0) end
    if max_operands > 1 and gcinfo() > max_unjoined_kib then reserve_join() end
end

-- No hook runs within a function of the library, so those that could take long or allocate much are checked before they start.
local function length(value)
    return type(value) == 'string' and #value or 32
end

-- Refuses a search whose backtracking would take too long. The modes are those of PatternSteps.java. Lua itself rejects arguments of other types.
local function check_pattern(text, pattern, mode, from)
    if type(text) == 'number' then text = text .. '' end
    if type(pattern) == 'number' then pattern = pattern .. '' end
    if type(text) ~= 'string' or type(pattern) ~= 'string' then return end
    if mode ~= 'PLAIN' and #pattern > MAX_PATTERN_LENGTH then stop('time') end
    if is_overdue() or not is_quick(text, pattern, mode, tonumber(from) or 1) then stop('time') end
end

function string.find(text, pattern, from, plain)
    check_pattern(text, pattern, plain and 'PLAIN' or 'FIND', from)
    return find(text, pattern, from, plain)
end

function string.match(text, pattern, from)
    check_pattern(text, pattern, 'MATCH', from)
    return match(text, pattern, from)
end

function string.gmatch(text, pattern)
    check_pattern(text, pattern, 'GMATCH')
    return gmatch(text, pattern)
end

function string.gsub(text, pattern, replacement, limit)
    check_pattern(text, pattern, 'GSUB')
    if type(replacement) == 'table' then
        return gsub(text, pattern, function(key) return replacement[key] end, limit)
    elseif type(replacement) == 'function' then
        return gsub(text, pattern, function(...) return (replacement(...)) end, limit)
    end
    reserve((length(text) + 1) * (length(replacement) + 1), 'string.gsub')
    return gsub(text, pattern, replacement, limit)
end

function string.rep(text, times)
    reserve(max(1, length(text)) * abs(tonumber(times) or 0), 'string.rep')
    return rep(text, times)
end

for _, name in ipairs({'upper', 'lower', 'reverse'}) do
    local convert = string[name]
    string[name] = function(text)
        reserve(length(text))
        return convert(text)
    end
end

function string.format(...)
    local parts, bytes = {...}, 0
    for i = 1, select('#', ...) do bytes = bytes + length(parts[i]) end
    reserve(bytes, 'string.format')
    return format(...)
end

function table.concat(list, separator, from, to)
    local bytes = 0
    for i = from or 1, to or #list do bytes = bytes + length(rawget(list, i)) + length(separator or '') end
    reserve(bytes, 'table.concat')
    return concat(list, separator, from, to)
end

function table.sort(list, before)
    return sort(list, function(one, other)
        if before then return before(one, other) end
        return one < other
    end)
end

local function check_shift(list, position)
    if #list > MAX_SHIFTED or abs(tonumber(position) or 0) > MAX_SHIFTED then stop('instructions') end
end

function table.insert(list, ...)
    if select('#', ...) > 1 then check_shift(list, (...)) end
    return insert(list, ...)
end

function table.remove(list, ...)
    if select('#', ...) > 0 then check_shift(list, (...)) end
    return remove(list, ...)
end

string.dump, string.gfind = lacking('string.dump'), string.gmatch

-- The library's own versions would loop without the hook if they were given one of its functions.
function table.foreach(entries, visit)
    for key, value in pairs(entries) do
        local result = visit(key, value)
        if result ~= nil then return result end
    end
end

function table.foreachi(list, visit)
    for index = 1, #list do
        local result = visit(index, rawget(list, index))
        if result ~= nil then return result end
    end
end

-- Returns a function that LibraryCall.java runs.
local null = newproxy()
local function results_of(name, status, ...)
    if status == 'MEMORY' then stop('memory in ' .. name, 'MEMORY') end
    if status == 'ERROR' then error((...), 0) end
    return ...
end

local function in_java(name)
    return function(...)
        if is_overdue() then stop('time') end
        if gcinfo() * 2048 > max_bytes then collectgarbage() end
        return results_of(name, library(name, max_bytes - gcinfo() * 1024, null, ...))
    end
end

math.random, math.randomseed = in_java('math.random'), in_java('math.randomseed')

-- A library is put together when a script first names it.
local libraries = {
    bit = 'tobit tohex bnot bswap band bor bxor lshift rshift arshift rol ror',
    cjson = 'encode decode',
    cmsgpack = 'pack unpack unpack_one unpack_limit',
}
local JSON_SETTINGS = 'new encode_sparse_array encode_max_depth decode_max_depth encode_number_precision encode_keep_buffer encode_invalid_numbers decode_invalid_numbers'

local function open_library(name)
    local opened = name == 'cjson' and {null = null} or {}
    for entry in gmatch(libraries[name], '%S+') do opened[entry] = in_java(name .. '.' .. entry) end
    for entry in gmatch(name == 'cjson' and JSON_SETTINGS or '', '%S+') do opened[entry] = lacking('cjson.' .. entry) end
    -- Fields such as _VERSION would describe Redis's own library.
    return setmetatable(opened, {__index = function(_, entry) if tostring(entry):byte() == 95 then lacking(name .. '.' .. entry)() end end})
end

-- Passes a request to a function of the sidecar.
local function send(receiver, ...)
    local request, bytes = {...}, 0
    if select('#', ...) == 0 then return {err = 'ERR Please specify at least one argument for this redis lib call'} end
    for i = 1, select('#', ...) do
        if type(request[i]) == 'number' then request[i] = format('%.17g', request[i]) end
        if type(request[i]) ~= 'string' then return {err = 'ERR Lua redis lib command arguments must be strings or integers'} end
        bytes = bytes + #request[i]
    end
    reserve(bytes, 'a command')
    if is_overdue() then stop('time') end
    return receiver(request)()
end

local function redis_pcall(...)
    return send(command, ...)
end

local redis = {
    pcall = redis_pcall,
    call = function(...)
        local reply = redis_pcall(...)
        if type(reply) == 'table' and reply.err then error(reply) end
        return reply
    end,
    error_reply = function(text)
        text = gsub(text, '^%-', '')
        return {err = find(text, ' ', 1, true) and text or 'ERR ' .. text}
    end,
    status_reply = function(text) return {ok = text} end,
    sha1hex = function(...)
        if select('#', ...) ~= 1 then error({err = 'ERR wrong number of arguments'}) end
        local text = ...
        return sha1((type(text) == 'string' or type(text) == 'number') and text .. '' or '')
    end,
    replicate_commands = function() return true end,
    log = function() end,
    LOG_DEBUG = 0, LOG_VERBOSE = 1, LOG_NOTICE = 2, LOG_WARNING = 3,
    setresp = function(version) if version ~= 2 then lacking('redis.setresp')() end end,
    set_repl = function(targets) if targets ~= 3 then lacking('redis.set_repl')() end end,
    REPL_NONE = 0, REPL_AOF = 1, REPL_SLAVE = 2, REPL_REPLICA = 2, REPL_ALL = 3,
    acl_check_cmd = function(...)
        local answer = send(is_allowed, ...)
        if type(answer) ~= 'number' then lacking('redis.acl_check_cmd')() end
        return answer == 1
    end,
    breakpoint = function() return false end,
    debug = function() end,
    REDIS_VERSION = '7.0.15', REDIS_VERSION_NUM = 0x07000f,
}

-- A script that asks whether a function exists takes its other way when these are gone. One that calls them without asking is refused, even inside pcall.
if hides_extras then
    string.dump, redis.setresp, redis.set_repl, redis.acl_check_cmd, redis.REDIS_VERSION, redis.REDIS_VERSION_NUM = nil
    redis.REPL_NONE, redis.REPL_AOF, redis.REPL_SLAVE, redis.REPL_REPLICA, redis.REPL_ALL = nil
    debug.setmetatable(nil, {__call = lacking('nil'), __metatable = false})
end

-- As in Redis, a script that catches the error of a command gets its text.
local function caught(succeeded, first, ...)
    if not succeeded and type(first) == 'table' and rawget(first, 'err') then return false, rawget(first, 'err') end
    return succeeded, first, ...
end

local globals = {
    KEYS = keys, ARGV = arguments, redis = redis, string = string, table = table, math = math, _VERSION = _VERSION,
    assert = assert, error = error, ipairs = ipairs, next = next, pairs = pairs, select = select, unpack = unpack,
    tonumber = tonumber, tostring = tostring, type = type,
    rawequal = rawequal, rawget = rawget, rawset = rawset, getmetatable = getmetatable, setmetatable = setmetatable,
    pcall = function(...) return caught(pcall(...)) end,
    -- The handler of the real xpcall would run without the hook when the hook has raised the error.
    xpcall = function(body, handler)
        return (function(succeeded, ...)
            if succeeded then return true, ... end
            return false, (handler((...)))
        end)(pcall(body))
    end,
}
local missing_libraries = {struct = true}
local missing_globals = {
    _G = true, getfenv = true, setfenv = true, load = true, loadstring = true, collectgarbage = true, gcinfo = true, newproxy = true,
    coroutine = true, __redis__err__handler = true,
}
setfenv(script, setmetatable(globals, {
    __index = function(_, name)
        if libraries[name] then return rawset(globals, name, open_library(name))[name] end
        if missing_libraries[name] then refuse("scripts cannot use the library '" .. name .. "'") end
        if missing_globals[name] then refuse("the script accessed the nonexistent global variable '" .. name .. "', which only Redis has") end
        error("Script attempted to access nonexistent global variable '" .. tostring(name) .. "'", 2)
    end,
    __newindex = function() error('Attempt to modify a readonly table', 2) end,
}))

local succeeded, result = xpcall(function()
    sethook(hook, 'l', 1)
    local value = script()
    sethook()
    return value
end, function(failure)
    sethook()
    for level = 2, 20 do
        local frame = getinfo(level, 'Sl')
        if frame and frame.source == '@user_script' then
            line = frame.currentline
            break
        end
    end
    return failure
end)
sethook()

if refusal then return false, refusal, obstacle end
if succeeded then return true, result end
if type(result) == 'table' and type(rawget(result, 'err')) == 'string' then return false, rawget(result, 'err'), line end
-- An error that arises in this file, such as a stack overflow in the hook, starts with a position that means nothing to the client.
if type(result) == 'string' then result = gsub(result, '^%[string "[^"]*"%]:%d+: ', '') end
return false, 'ERR ' .. ((type(result) == 'string' or type(result) == 'number') and result or 'unknown error'), line
