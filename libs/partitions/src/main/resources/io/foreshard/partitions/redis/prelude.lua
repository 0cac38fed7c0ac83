-- What all scripts share. Numbers travel as decimal text: Lua's own are exact only up to 2^53.
local META, SIZE, LOG, SEQUENCE = 'fs:meta', 'fs:size', 'fs:log', 'fs:sequence'
-- The keys of the receipts, by the time until which they are kept. They have no time to live, which would let a full Redis evict them.
local RECEIPTS = 'fs:receipts'
-- A collection is a hash of its elements. Unless it is itself a hash, a sorted set of their places gives them their order.
local ITEM, FIELDS, PLACES, CUSTOMER = 'fs:i:', 'fs:h:', 'fs:p:', 'fs:c:'

local function item_key(customer, item) return ITEM .. customer .. ':' .. item end
local function fields_key(customer, item) return FIELDS .. customer .. ':' .. item end
local function element_keys(customer, item) return fields_key(customer, item), PLACES .. customer .. ':' .. item end
local function list_key(customer) return 'fs:l:' .. customer end
local function customer_key(customer) return CUSTOMER .. customer end
-- The keys that were written while their customer was being copied. Each member begins with the pass that has to send it.
local function written_key(customer) return 'fs:w:' .. customer end
local function in_pass(pass, item) return string.format('%010d', pass) .. item end
-- The latest attempt to migrate each customer, until the horizon of moves has passed it.
local CUSTOMER_FENCES = 'fs:customer_fences'

-- The home and epoch of a customer's entry, and nothing if the rule counts. The source of a migration is the home until the freeze: see core.store.MoveMarker.
local function home_of(entry, self)
    if entry[1] == 'copying-for-move' then return self, entry[2] end
    if entry[1] ~= 'copying-by-rule' then return entry[1], entry[2] end
end

-- Lets the rest of the script run on a full Redis, which refuses only a script whose first write needs memory. This key never exists.
local function continue_when_full() redis.call('DEL', 'fs:never') end

-- -1, 0, 1 for non-negative decimals. Lua would compare texts by the server's locale.
local function compare(a, b)
    if a == b then return 0 end
    if #a ~= #b then return #a < #b and -1 or 1 end
    local difference = #a > 15 and string.sub(a, 1, -16) - string.sub(b, 1, -16) or 0
    if difference == 0 then difference = string.sub(a, -15) - string.sub(b, -15) end
    return difference < 0 and -1 or 1
end

-- A script is one step, so it reads the clock once.
local script_millis

local function now_millis()
    if not script_millis then
        local time = redis.call('TIME')
        script_millis = string.format('%s%03d', time[1], math.floor(tonumber(time[2]) / 1000))
    end
    return script_millis
end

-- The sum of two 64-bit integers, or nil and why there is none. Redis adds what doubles cannot.
local function add(text, delta)
    if text ~= '0' and not string.match(text, '^%-?[1-9]%d*$') then return nil, 'NOT_AN_INTEGER' end
    if #text <= 15 and #delta <= 15 then
        return string.format('%.0f', tonumber(text) + tonumber(delta))
    end
    if #text > 20 then return nil, 'NOT_AN_INTEGER' end
    redis.call('HSET', 'fs:scratch', 'n', text)
    local sum = redis.pcall('HINCRBY', 'fs:scratch', 'n', delta)
    local total = redis.call('HGET', 'fs:scratch', 'n')
    redis.call('DEL', 'fs:scratch')
    if type(sum) == 'table' and sum.err then
        return nil, string.find(sum.err, 'overflow') and 'OVERFLOW' or 'NOT_AN_INTEGER'
    end
    return total
end

-- The next of a non-negative decimal. Formatting a number takes far longer than changing its last digit.
local function successor(text)
    local digit = string.byte(text, -1)
    return digit == string.byte('9') and add(text, '1') or string.sub(text, 1, -2) .. string.char(digit + 1)
end

-- What is held of an item, its value aside. version '0': no copy; kind nil: absent or a tombstone.
local function load(customer, item)
    local h = redis.call('HMGET', item_key(customer, item),
        'kind', 'version', 'expires', 'size', 'role', 'epoch', 'fence_epoch', 'fence_claim', 'closed', 'inherited',
        'successor')
    return {
        kind = h[1] or nil, version = h[2] or '0', expires = h[3] or '', size = tonumber(h[4] or '0'),
        role = h[5] or 'INHERIT', epoch = h[6] or '0', fence_epoch = h[7] or '0', fence_claim = h[8] or '0',
        closed = h[9] or '0', inherited = h[10] or '0', successor = h[11] or ''
    }
end

-- Kind, expiry, string and fields of what was loaded.
local function content(customer, item, held)
    return {
        held.kind or '', held.expires, held.kind == 'STRING' and redis.call('HGET', item_key(customer, item), 'value') or '',
        held.kind and held.kind ~= 'STRING' and redis.call('HGETALL', fields_key(customer, item)) or {}
    }
end

-- The version of a key without a record; see core.store.ForgettingRules.
local function version_floor() return redis.call('HGET', META, 'version_floor') or '0' end

local function raise_floor_above(version)
    local floor = add(#version > 9 and string.sub(version, 1, -10) or '0', '1') .. '000000000'
    if compare(floor, version_floor()) > 0 then redis.call('HSET', META, 'version_floor', floor) end
end

-- See partitions.OperationIds.
local function serves_release_06() return tonumber(redis.call('HGET', META, 'schema') or '3') < 3 end

-- A number of core.store.Horizon, and whether that refuses an epoch. The kind is moves or homes.
local function horizon(kind) return redis.call('HGET', META, kind .. '_horizon') or '0' end
local function is_past(kind, epoch) return compare(epoch, horizon(kind)) <= 0 end

-- Passes a list of any length to a command. A part has an even length, so that pairs stay together.
local function call_in_parts(command, key, list)
    for from = 1, #list, 1000 do
        redis.call(command, key, unpack(list, from, math.min(from + 999, #list)))
    end
end

-- See core.store.ItemValue.Type.placeOf.
local function place_of(kind, name, value) return kind == 'ZSET' and value .. name or name end

-- Adds names and values in turn to the collection with this id. The places of replaced elements are the caller's to remove.
local function put_elements(id, kind, list)
    call_in_parts('HSET', FIELDS .. id, list)
    if kind == 'HASH' then return end
    local places = {}
    for i = 1, #list, 2 do places[i], places[i + 1] = '0', place_of(kind, list[i], list[i + 1]) end
    call_in_parts('ZADD', PLACES .. id, places)
end

local function grow(items, bytes)
    if items ~= 0 then redis.call('HINCRBY', SIZE, 'items', string.format('%.0f', items)) end
    if bytes ~= 0 then redis.call('HINCRBY', SIZE, 'bytes', string.format('%.0f', bytes)) end
end

local function count(held, kind, size) grow((kind and 1 or 0) - (held.kind and 1 or 0), size - held.size) end

local function log_as(sequence, kind, customer, item, epoch, version)
    redis.call('XADD', LOG, sequence .. '-0', 'kind', kind, 'customer', customer, 'item', item, 'epoch', epoch,
        'version', version)
end

local function log(...) log_as(string.format('%.0f', redis.call('INCR', SEQUENCE)), ...) end
