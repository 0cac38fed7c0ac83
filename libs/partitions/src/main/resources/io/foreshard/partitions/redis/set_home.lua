-- Replaces the record of a customer if that has a lower epoch, whatever items the customer has, unless the horizon has passed the last argument. Returns 1 if it is so now.
local customer, home, epoch = ARGV[1], ARGV[2], ARGV[3]
local known = redis.call('HMGET', customer_key(customer), 'home', 'epoch')
if known[1] == home and known[2] == epoch then return 1 end
if compare(epoch, known[2] or '0') <= 0 or compare(horizon('homes'), ARGV[4]) > 0 then return 0 end
-- The first write frees memory, so a Redis that is full runs this script too.
redis.call('UNLINK', customer_key(customer), written_key(customer))
redis.call('HSET', customer_key(customer), 'home', home, 'epoch', epoch)
if tonumber(redis.call('ZSCORE', CUSTOMER_FENCES, customer) or '0') <= tonumber(epoch) then redis.call('ZREM', CUSTOMER_FENCES, customer) end
return 1
