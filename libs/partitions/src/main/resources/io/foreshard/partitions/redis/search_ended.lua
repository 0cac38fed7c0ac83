-- Looks at some records as core.store.RecordRemoval.search does. A record without a value keeps the time of its end as its expiry.
-- Returns the next cursor, the number of removed fences, the keys that need a retirement, and the customers without items.
local found = redis.call('SCAN', ARGV[1], 'MATCH', 'fs:[ic]:*', 'COUNT', ARGV[2])
local forget_after, self = tonumber(ARGV[3]), redis.call('HGET', META, 'partition')
local removed, keys, customers = 0, {}, {}

local function look_at_item(key)
    local customer, item = string.match(key, '^fs:i:([^:]*):(.*)$')
    local held = load(customer, item)
    local is_fenced = held.role == 'INHERIT' and held.fence_epoch ~= '0'
    if held.version == '0' then
        if is_fenced and is_past('moves', held.fence_epoch) then
            redis.call('UNLINK', key)
            removed = removed + 1
        end
    elseif is_fenced or held.role == 'OWNER' then
        if held.expires == '' then
            continue_when_full()
            held.expires = now_millis()
            redis.call('HSET', key, 'expires', held.expires)
        end
        local is_due = tonumber(held.expires) + forget_after <= tonumber(now_millis())
        if is_due then keys[#keys + 1] = customer .. ':' .. item end
    end
end

for _, key in ipairs(found[2]) do
    local customer = string.match(key, '^fs:c:(.*)$')
    if not customer then
        if redis.call('HEXISTS', key, 'kind') == 0 then look_at_item(key) end
    elseif redis.call('HGET', key, 'home') == self and redis.call('EXISTS', list_key(customer)) == 0 then
        customers[#customers + 1] = customer
    end
end
return {found[1], tostring(removed), keys, customers}
