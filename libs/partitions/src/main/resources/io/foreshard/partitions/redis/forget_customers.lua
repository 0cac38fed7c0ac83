-- Removes the records of customers as core.store.RecordRemoval.forgetCustomers does. They follow the epoch.
local epoch = ARGV[1]
if is_past('homes', epoch) then return 1 end
continue_when_full()
for i = 2, #ARGV do
    local customer = ARGV[i]
    local held_epoch = redis.call('HGET', customer_key(customer), 'epoch')
    if held_epoch and compare(held_epoch, epoch) <= 0 then
        redis.call('UNLINK', customer_key(customer))
        for _, item in ipairs(redis.call('ZRANGEBYLEX', list_key(customer), '-', '+')) do
            log('FREEZE', customer, item, held_epoch, load(customer, item).version)
        end
    end
end
return 1
