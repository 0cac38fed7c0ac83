-- Sets the entry of a customer that may have items, by core.store.OwnerRules.mayHandOver. Returns 1 if it is so now.
local customer, self, rule_home, home, epoch = ARGV[1], ARGV[2], ARGV[3], ARGV[4], ARGV[5]
local known = redis.call('HMGET', customer_key(customer), 'home', 'epoch')
if known[1] == home and known[2] == epoch then return 1 end
local allowed
if home == self then
    allowed = compare(epoch, known[2] or '0') > 0
else
    allowed = (known[1] or rule_home) == self and compare(epoch, known[2] or redis.call('HGET', META, 'rule_epoch')) > 0
end
if not allowed or is_past('homes', epoch) then return 0 end
if home ~= self then continue_when_full() end -- so that a full partition can be evacuated
redis.call('HSET', customer_key(customer), 'home', home, 'epoch', epoch)
return 1
