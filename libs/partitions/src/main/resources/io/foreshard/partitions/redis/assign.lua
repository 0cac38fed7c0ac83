-- Sets the entries of customers without items, each given as customer, home and epoch. Returns the customers for which it is so now.
local rule_epoch, assigned = redis.call('HGET', META, 'rule_epoch'), {}

-- Keeps the reason for a refusal from being forgotten, as core.store.ForgettingRules.PIN does.
local function pin(customer, item)
    local held = load(customer, item)
    if held.role == 'INHERIT' and held.fence_epoch == '0' and held.version ~= '0' then
        continue_when_full()
        redis.call('HSET', item_key(customer, item), 'fence_epoch', '1', 'closed', '1')
    end
end

for i = 1, #ARGV, 3 do
    local customer, home, epoch = ARGV[i], ARGV[i + 1], ARGV[i + 2]
    local known = redis.call('HMGET', customer_key(customer), 'home', 'epoch')
    if known[1] == home and known[2] == epoch then
        assigned[#assigned + 1] = customer
    elseif compare(epoch, known[2] or rule_epoch) > 0 and not is_past('homes', epoch) then
        local item = redis.call('ZRANGEBYLEX', list_key(customer), '-', '+', 'LIMIT', 0, 1)[1]
        if item then
            pin(customer, item)
        else
            redis.call('HSET', customer_key(customer), 'home', home, 'epoch', epoch)
            assigned[#assigned + 1] = customer
        end
    end
end
return assigned
