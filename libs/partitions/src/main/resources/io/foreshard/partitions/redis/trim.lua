-- Forgets the entries of the log below a sequence. Receipts expire by themselves.
local below = ARGV[1]
continue_when_full()
local ending = add(redis.call('GET', SEQUENCE) or '0', '1')
if compare(below, ending) > 0 then below = ending end
if compare(below, redis.call('HGET', META, 'floor') or '0') > 0 then redis.call('HSET', META, 'floor', below) end
return redis.call('XTRIM', LOG, 'MINID', redis.call('HGET', META, 'floor') or '0')
