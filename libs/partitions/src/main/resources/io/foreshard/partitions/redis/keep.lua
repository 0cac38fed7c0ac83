-- Applies core.store.OwnerRules.kept to items, each given as customer and item, whose customer has this next home.
local epoch, next_home, next_epoch = ARGV[1], ARGV[2], ARGV[3]
continue_when_full() -- so that a full partition can be evacuated
for i = 4, #ARGV, 2 do
    local customer, item = ARGV[i], ARGV[i + 1]
    local known, held = redis.call('HMGET', customer_key(customer), 'home', 'epoch'), load(customer, item)
    local inherits = (held.role == 'INHERIT' and held.version ~= '0') or (held.role == 'FROZEN' and held.inherited == '1')
    if inherits and known[1] == next_home and known[2] == next_epoch then
        local role = held.role == 'INHERIT' and 'OWNER' or held.role
        redis.call('HSET', item_key(customer, item), 'role', role, 'epoch', epoch, 'inherited', '0')
    end
end
return 1
