-- Applies core.store.OwnerRules.disowned to items, each given as customer and item, unless their customer has reached this epoch here.
local next_epoch = ARGV[1]
if is_past('homes', next_epoch) then return 1 end
for i = 2, #ARGV, 2 do
    local customer, item = ARGV[i], ARGV[i + 1]
    if compare(redis.call('HGET', customer_key(customer), 'epoch') or '0', next_epoch) < 0 then
        local held = load(customer, item)
        redis.call('ZADD', list_key(customer), 0, item)
        if held.role == 'INHERIT' and held.version == '0' then
            redis.call('HSET', item_key(customer, item), 'role', 'RELEASED')
        end
    end
end
return 1
