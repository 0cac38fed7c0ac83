-- Erases some items of a customer who is closed at this home and epoch; see ItemErasure.
-- Returns the counts of values, records and fences and the last sequence of the log, or nothing if the customer is not closed.
local customer, home, epoch = ARGV[1], ARGV[2], ARGV[3]
local known = redis.call('HMGET', customer_key(customer), 'home', 'epoch')
if known[1] ~= home or known[2] ~= epoch then return {} end

-- The first write frees memory, so a Redis that is full runs this script too.
redis.call('UNLINK', list_key(customer))
local values, records, fences = 0, 0, 0
for i = 4, #ARGV do
    local item = ARGV[i]
    local key, held = item_key(customer, item), load(customer, item)
    values = values + (held.kind and 1 or 0)
    redis.call('UNLINK', key, element_keys(customer, item))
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
return {values, records, fences, redis.call('GET', SEQUENCE)}
