-- Runs one script of a client. The script sees only the globals that are listed here, so it reaches neither Java nor files nor the network.
-- Returns true and the script's result, or false, an error and the line at which it was raised. A limit is an error without a line.
local script, keys, arguments, command, sha1, is_overdue, max_instructions, max_bytes = ...
-- The script can replace the functions of string, table and math, so the checks use only these copies.
local max, abs = math.max, math.abs
local sethook, getinfo, gcinfo, select, type, error, pcall = debug.sethook, debug.getinfo, gcinfo, select, type, error, pcall
local format, rep, gsub, find, match, gmatch = string.format, string.rep, string.gsub, string.find, string.match, string.gmatch
local concat, sort, insert, remove = table.concat, table.sort, table.insert, table.remove

local MAX_PATTERN_STEPS, MAX_PATTERN_LENGTH, MAX_SHIFTED = 1e9, 1024, 1e6
local exceeded

local function stop(limit)
    exceeded = exceeded or limit
    error(exceeded, 0)
end

local function reserve(bytes, caller)
    if gcinfo() * 1024 + bytes > max_bytes then
        collectgarbage()
        if is_overdue() then stop('time') end
        if gcinfo() * 1024 + bytes > max_bytes then stop(caller and 'memory in ' .. caller or 'memory') end
    end
end

-- It runs before every instruction, because a string can double in one. Once a limit is exceeded every instruction fails, so pcall cannot hide that.
local instructions, max_kib, line = 0, max_bytes / 1024, 1
local function hook(event, new_line)
    if event == 'line' then
        -- "return redis.call(...)" leaves no frame from which an error could learn its line. Following lines is slow, so it ends after a while.
        if getinfo(2, 'S').source == '@user_script' then line = new_line end
        if instructions > 10000 then sethook(hook, '', 1) end
        return
    end
    instructions = instructions + 1
    if exceeded or instructions > max_instructions then stop('instructions') end
    if instructions % 64 == 0 and is_overdue() then stop('time') end
    if gcinfo() > max_kib then reserve(0) end
end

-- No hook runs within a function of the library, so those that could take long or allocate much are checked before they start.
local function length(value)
    return type(value) == 'string' and #value or 32
end

-- Refuses a pattern whose backtracking could take too long. Every repetition multiplies the ways to divide the text, except for one at the pattern's end.
local function check_pattern(text, pattern, plain, anchors)
    local n = length(text)
    local steps = (n + 1) * length(pattern)
    if type(pattern) == 'string' and not plain then
        if #pattern > MAX_PATTERN_LENGTH then stop('time') end
        local bare = gsub(pattern, '%%(.)', function(class) return find(class, '[b1-9]') and '*x' or 'x' end)
        bare = gsub(gsub(bare, '%[%^?.[^%]]*%]', 'x'), '[*+?-]%)*$', '')
        if anchors and find(bare, '^^') then steps = n + #pattern end
        for i = 1, select(2, gsub(bare, '[*+-]', '')) do steps = steps * (n + i) / i end
        steps = steps * 2 ^ select(2, gsub(bare, '%?', ''))
    end
    if steps > MAX_PATTERN_STEPS or is_overdue() then stop('time') end
end

function string.find(text, pattern, from, plain)
    check_pattern(text, pattern, plain, true)
    return find(text, pattern, from, plain)
end

function string.match(text, pattern, from)
    check_pattern(text, pattern, false, true)
    return match(text, pattern, from)
end

function string.gmatch(text, pattern)
    check_pattern(text, pattern, false, false)
    return gmatch(text, pattern)
end

function string.gsub(text, pattern, replacement, limit)
    check_pattern(text, pattern, false, true)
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

string.dump, string.gfind, table.foreach, table.foreachi = nil, nil, nil, nil

local function redis_pcall(...)
    local request, bytes = {...}, 0
    if select('#', ...) == 0 then return {err = 'ERR Please specify at least one argument for this redis lib call'} end
    for i = 1, select('#', ...) do
        if type(request[i]) == 'number' then request[i] = format('%.17g', request[i]) end
        if type(request[i]) ~= 'string' then return {err = 'ERR Lua redis lib command arguments must be strings or integers'} end
        bytes = bytes + #request[i]
    end
    reserve(bytes, 'a command')
    if is_overdue() then stop('time') end
    return command(request)()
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
    sha1hex = function(text) return sha1(tostring(text)) end,
    replicate_commands = function() return true end,
    log = function() end,
    LOG_DEBUG = 0, LOG_VERBOSE = 1, LOG_NOTICE = 2, LOG_WARNING = 3,
}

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
local missing_libraries = {bit = true, cjson = true, cmsgpack = true, struct = true}
setfenv(script, setmetatable(globals, {
    __index = function(_, name)
        if missing_libraries[name] then error({err = "UNSUPPORTED scripts cannot use the library '" .. name .. "';"}) end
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

if exceeded then return false, exceeded end
if succeeded then return true, result end
if type(result) == 'table' and type(rawget(result, 'err')) == 'string' then return false, rawget(result, 'err'), line end
-- An error that arises in this file, such as a stack overflow in the hook, starts with a position that means nothing to the client.
if type(result) == 'string' then result = gsub(result, '^%[string "[^"]*"%]:%d+: ', '') end
return false, 'ERR ' .. ((type(result) == 'string' or type(result) == 'number') and result or 'unknown error'), line
