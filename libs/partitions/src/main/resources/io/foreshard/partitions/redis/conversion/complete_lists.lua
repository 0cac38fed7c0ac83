-- Puts one page of the items that have moved away back on their customers' lists, and returns the next cursor.
local cursor, limit = ARGV[1], ARGV[2]
continue_when_full()
local found = redis.call('SCAN', cursor, 'MATCH', item_key('*', '*'), 'COUNT', limit)
for _, key in ipairs(found[2]) do
    if redis.call('HGET', key, 'role') == 'RELEASED' then
        local customer, item = string.match(key, '^' .. item_key('([^:]*)', '(.*)'))
        redis.call('ZADD', list_key(customer), 0, item)
    end
end
if found[1] == '0' then redis.call('HSET', META, 'lists_complete', '1') end
return {found[1]}
