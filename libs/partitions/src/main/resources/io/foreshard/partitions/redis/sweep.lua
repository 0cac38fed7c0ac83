-- Erases the expired values among some items that this store owns, and forgets those that have ended: core.store.ForgettingRules, to the letter.
-- A record without a value keeps the time of its end as its expiry.
-- Returns the next cursor, how many it erased and forgot, and the milliseconds until the next of the others is due, which are empty if none is.
local found = redis.call('SCAN', ARGV[1], 'MATCH', 'fs:i:*', 'COUNT', ARGV[2])
local forget_after = tonumber(ARGV[3])
local now, erased, forgotten, wait = now_millis(), 0, 0, nil
local meta = redis.call('HMGET', META, 'partition', 'rule_epoch')

local function wait_for(millis) wait = math.min(wait or 2 ^ 53, math.max(0, millis)) end

local function erase(customer, item, held)
    local key = item_key(customer, item)
    -- The first write frees memory, so a Redis that is full runs this script too.
    redis.call('HDEL', key, 'kind', 'value', 'expires', 'size')
    redis.call('UNLINK', element_keys(customer, item))
    count(held, nil, 0)
    held.kind, held.version = nil, add(held.version, '1')
    redis.call('HSET', key, 'version', held.version)
    erased = erased + 1
end

local function forget(customer, item, held, epoch)
    redis.call('UNLINK', item_key(customer, item))
    redis.call('ZREM', list_key(customer), item)
    raise_floor_above(held.version)
    log('FREEZE', customer, item, epoch, held.version)
    forgotten = forgotten + 1
end

local function forget_if_due(customer, item, held, is_marked)
    if held.role ~= 'INHERIT' or held.fence_epoch ~= '0' or held.version == '0' then return end
    local entry = redis.call('HMGET', customer_key(customer), 'home', 'epoch')
    if entry[1] and entry[1] ~= meta[1] then return end
    local ended = held.expires ~= '' and held.expires or now
    local left = tonumber(ended) + forget_after - tonumber(now)
    if left <= 0 then
        forget(customer, item, held, entry[2] or meta[2])
        return
    end
    if not is_marked then
        continue_when_full()
        redis.call('HSET', item_key(customer, item), 'expires', ended)
    end
    wait_for(left)
end

for _, key in ipairs(found[2]) do
    local kind, expires = unpack(redis.call('HMGET', key, 'kind', 'expires'))
    local is_expired = kind and expires and compare(expires, now) <= 0
    if is_expired or not kind then
        local customer, item = string.match(key, '^fs:i:([^:]*):(.*)$')
        local held = load(customer, item)
        if is_expired and (held.role == 'OWNER' or (held.role == 'INHERIT' and redis.call('HEXISTS', customer_key(customer), 'transfer') == 0)) then
            erase(customer, item, held)
        elseif is_expired and held.role ~= 'RELEASED' then
            wait_for(0) -- its move may end at any time
        end
        if not held.kind then forget_if_due(customer, item, held, expires and not is_expired) end
    elseif kind and expires then
        wait_for(tonumber(expires) - tonumber(now))
    end
end
return {found[1], tostring(erased), tostring(forgotten), wait and string.format('%.0f', wait) or ''}
