-- Reads or writes the snapshot of the policies and key rules. The first argument names the call.
-- Each write begins by freeing memory, so a Redis that is full runs it too.
local call = ARGV[1]
local head = redis.call('HGET', META, 'snapshot_head') or ''
if call == 'head' then return {head} end
if call == 'body' then return {head == ARGV[2] and redis.call('HGET', META, 'snapshot_body')} end
if call == 'replace' then
    local seen, next_head, server, body = ARGV[2], ARGV[3], ARGV[4], ARGV[5]
    if head ~= seen or server ~= incarnation .. ' ' or redis.call('EXISTS', META) == 0 then return {'0'} end
    redis.call('HDEL', META, 'snapshot_body')
    redis.call('HSET', META, 'snapshot_head', next_head, 'snapshot_body', body)
    return {'1'}
end
local now = tonumber(now_millis())
local lent_until = tonumber(redis.call('HGET', META, 'snapshot_lent_until') or '0')
if call == 'lend' and redis.call('EXISTS', META) == 1 then
    lent_until = math.max(lent_until, now + tonumber(ARGV[2]))
    redis.call('HDEL', META, 'snapshot_lent_until')
    redis.call('HSET', META, 'snapshot_lent_until', string.format('%.0f', lent_until))
end
return {string.format('%.0f', math.max(0, lent_until - now))}
