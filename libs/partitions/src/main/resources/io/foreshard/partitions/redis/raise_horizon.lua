-- Raises the three numbers of core.store.Horizon to at least the arguments, and returns them.
local held = {}
for i, field in ipairs({'moves_horizon', 'homes_horizon', 'version_floor'}) do
    held[i] = redis.call('HGET', META, field) or '0'
    if compare(ARGV[i], held[i]) > 0 and redis.call('EXISTS', META) == 1 then
        continue_when_full()
        held[i] = ARGV[i]
        redis.call('HSET', META, field, ARGV[i])
    end
end
if redis.call('ZCOUNT', CUSTOMER_FENCES, '-inf', held[1]) > 0 then redis.call('ZREMRANGEBYSCORE', CUSTOMER_FENCES, '-inf', held[1]) end
return held
