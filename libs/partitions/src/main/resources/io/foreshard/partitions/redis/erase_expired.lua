-- Erases the expired values among some items that this store owns. Returns the next cursor, how many it erased, and the milliseconds until the next
-- of the others expires, which are empty if none does.
local found = redis.call('SCAN', ARGV[1], 'MATCH', 'fs:i:*', 'COUNT', ARGV[2])
local now, erased, wait = now_millis(), 0, nil
for _, key in ipairs(found[2]) do
    local expires = redis.call('HGET', key, 'expires')
    if expires and compare(expires, now) <= 0 then
        local customer, item = string.match(key, '^fs:i:([^:]*):(.*)$')
        local held = load(customer, item)
        if held.role == 'INHERIT' or held.role == 'OWNER' then
            -- The first write frees memory, so a Redis that is full runs this script too.
            redis.call('HDEL', key, 'kind', 'value', 'expires', 'size')
            redis.call('UNLINK', fields_key(customer, item))
            redis.call('HSET', key, 'version', add(held.version, '1'))
            count(held, nil, 0)
            erased = erased + 1
        elseif held.role ~= 'RELEASED' then
            wait = 0 -- its move may end at any time
        end
    elseif expires then
        wait = math.min(wait or 2 ^ 53, tonumber(expires) - tonumber(now))
    end
end
return {found[1], tostring(erased), wait and string.format('%.0f', wait) or ''}
