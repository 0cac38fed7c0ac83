-- Applies core.store.ForgettingRules.retired to items, each given as customer and item, unless the horizon refuses the epoch.
local epoch = ARGV[1]
if is_past('homes', epoch) then return 1 end
continue_when_full()
for i = 2, #ARGV, 2 do
    local customer, item = ARGV[i], ARGV[i + 1]
    local key, held = item_key(customer, item), load(customer, item)
    local order = compare(held.fence_epoch, epoch)
    if redis.call('EXISTS', key) == 1 and (order < 0 or (order == 0 and held.closed == '0')) then
        redis.call('UNLINK', key, element_keys(customer, item))
        redis.call('ZREM', list_key(customer), item)
        count(held, nil, 0)
        redis.call('HSET', key, 'fence_epoch', epoch, 'fence_claim', '1', 'closed', '1')
    end
end
return 1
