-- Removes some of the operation ids of release 0.6 that are older than this: see partitions.OperationIds.
-- Returns a name of OperationIds.Left, or nil if that release was shut out.
if not serves_release_06() then return false end
continue_when_full()
local old = redis.call('ZRANGEBYSCORE', 'fs:operations', '-inf', string.format('(%.0f', now_millis() - ARGV[1]), 'LIMIT', 0, 2000)
for _, member in ipairs(old) do
    redis.call('HDEL', 'fs:o:' .. string.sub(member, 33), string.sub(member, 1, 32))
end
if #old == 0 then return redis.call('EXISTS', 'fs:operations') == 1 and 'YOUNGER' or 'NONE' end
redis.call('ZREMRANGEBYRANK', 'fs:operations', 0, #old - 1)
return 'MORE_DUE'
