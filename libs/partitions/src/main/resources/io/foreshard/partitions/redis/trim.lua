-- Forgets the entries of the log below a sequence, and up to so many receipts whose time is over. Returns the number of those.
local below, most = ARGV[1], ARGV[2]
continue_when_full()
local ending = add(redis.call('GET', SEQUENCE) or '0', '1')
if compare(below, ending) > 0 then below = ending end
if compare(below, redis.call('HGET', META, 'floor') or '0') > 0 then redis.call('HSET', META, 'floor', below) end
redis.call('XTRIM', LOG, 'MINID', redis.call('HGET', META, 'floor') or '0')
local due = redis.call('ZRANGEBYSCORE', RECEIPTS, '-inf', now_millis(), 'LIMIT', '0', most)
if #due > 0 then
    redis.call('DEL', unpack(due))
    redis.call('ZREM', RECEIPTS, unpack(due))
end
return #due
