-- Erases some items of a customer who is closed at this home and epoch; see ItemErasure. After their number come the items, and then entries of the index
-- of operations. Returns the counts of values, replies, records and fences and the last sequence of the log, or nothing if the customer is not closed.
local customer, home, epoch, items = ARGV[1], ARGV[2], ARGV[3], tonumber(ARGV[4])
local known = redis.call('HMGET', customer_key(customer), 'home', 'epoch')
if known[1] ~= home or known[2] ~= epoch then return {} end

-- The first write frees memory, so a Redis that is full runs this script too.
redis.call('UNLINK', list_key(customer))
local values, replies, records, fences = 0, 0, 0, 0
for i = 5, 4 + items do
    local item = ARGV[i]
    local key, held = item_key(customer, item), load(customer, item)
    values = values + (held.kind and 1 or 0)
    replies = replies + redis.call('HLEN', operations_key(customer, item))
    redis.call('UNLINK', key, fields_key(customer, item), operations_key(customer, item))
    count(held, nil, 0)
    if held.fence_epoch == '0' then
        records = records + 1
    else
        fences = fences + 1
        local fence = compare(held.fence_epoch, epoch) > 0 and held.fence_epoch or epoch
        redis.call('HSET', key, 'fence_epoch', fence, 'closed', '1')
    end
    log('FREEZE', customer, item, epoch, '0')
end
for i = 5 + items, #ARGV do
    -- A write without an effect can be remembered for an item that has no record.
    replies = replies + redis.call('HDEL', OPERATIONS_OF .. string.sub(ARGV[i], 33), string.sub(ARGV[i], 1, 32))
    redis.call('ZREM', OPERATIONS, ARGV[i])
end
return {values, replies, records, fences, items > 0 and redis.call('GET', SEQUENCE) or ''}
