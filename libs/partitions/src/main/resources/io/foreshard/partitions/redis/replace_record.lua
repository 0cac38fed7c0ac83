-- Replaces an item's owner record if it is as the caller has seen it; see OwnerRecords. The seen record and the next one follow the first four arguments.
-- Then comes the horizon that the caller knows. The last argument is empty, or the epoch that the item must still inherit. That stops a late deletion where the record itself does not change.
local customer, item, deletes, outdated_epoch = ARGV[1], ARGV[2], ARGV[3] == '1', ARGV[4]
local OWNER_FIELDS = {'role', 'epoch', 'fence_epoch', 'fence_claim', 'closed', 'inherited', 'successor'}
local key, held, record = item_key(customer, item), load(customer, item), {}
for i, field in ipairs(OWNER_FIELDS) do
    if held[field] ~= ARGV[4 + i] then return 0 end
    record[field] = ARGV[4 + #OWNER_FIELDS + i]
end
if compare(horizon('homes'), ARGV[#ARGV - 1]) > 0 then return 0 end
local inherited_epoch = redis.call('HGET', customer_key(customer), 'epoch') or redis.call('HGET', META, 'rule_epoch')
if ARGV[#ARGV] ~= '' and ARGV[#ARGV] ~= inherited_epoch then return 0 end

-- The first write frees memory, so a Redis that is full runs this script too.
redis.call('HDEL', key, 'shadow_reads')
if deletes then
    redis.call('UNLINK', key, element_keys(customer, item))
    count(held, nil, 0)
end
for _, field in ipairs(OWNER_FIELDS) do redis.call('HSET', key, field, record[field]) end
if record.role == 'OWNER' then redis.call('HSETNX', key, 'version', '1') end
local is_known = record.role ~= 'INHERIT' or (held.version ~= '0' and not deletes)
if not is_known then redis.call('ZREM', list_key(customer), item) else redis.call('ZADD', list_key(customer), 0, item) end
log('FREEZE', customer, item, outdated_epoch, '0')
return 1
