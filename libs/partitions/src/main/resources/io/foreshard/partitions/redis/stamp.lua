-- Returns the partition, the incarnation, the stamp, and what shows the steps of foreshard init.
-- With arguments, it first writes that stamp if the store is as the caller has seen it.
local deployment, epoch, millis, server, seen = ARGV[1], ARGV[2], ARGV[3], ARGV[4], ARGV[5]
local held = redis.call('HGET', META, 'stamp_epoch') or '0'
if server == incarnation .. ' ' and compare(seen, held) <= 0 and compare(held, epoch) <= 0 and redis.call('EXISTS', META) == 1 then
    -- The first write frees memory, so a Redis that is full runs this script too.
    redis.call('HDEL', META, 'stamp_epoch')
    redis.call('HSET', META, 'deployment', deployment, 'stamp_epoch', epoch, 'stamp_millis', millis, 'stamp_server', server)
end
local meta = redis.call('HMGET', META, 'partition', 'deployment', 'stamp_epoch', 'stamp_millis', 'stamp_server', 'schema', 'lists_complete')
return {meta[1], incarnation, meta[2], meta[3], meta[4], meta[5], meta[6], meta[7]}
