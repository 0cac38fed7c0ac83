-- Drops the oldest entries of the log beyond a number, or beyond what the free memory allows, and opens a gap. Returns how many it has dropped.
local max_entries, free_bytes_per_entry = tonumber(ARGV[1]), tonumber(ARGV[2])

local function free_bytes()
    -- This write changes nothing. Its refusal shows a full server also to a user without the right to INFO.
    local probe = redis.pcall('SET', 'fs:never', '', 'XX')
    if type(probe) == 'table' and string.find(probe.err or '', 'OOM', 1, true) then return 0 end
    local info = redis.pcall('INFO', 'memory')
    local limit = type(info) == 'string' and tonumber(string.match(info, '\nmaxmemory:(%d+)') or '0') or 0
    if limit == 0 then return math.huge end
    return math.max(0, limit - tonumber(string.match(info, '\nused_memory:(%d+)')))
end

local length, gap = redis.call('XLEN', LOG), redis.call('HGET', META, 'gap')
if length == 0 then return 0 end
-- The changes of a batch share an entry of the stream, so numbers are converted by the average of the log.
local sequences = tonumber(redis.call('GET', SEQUENCE)) - math.max(1, tonumber(redis.call('HGET', META, 'floor') or '0')) + 1
local changes_per_entry = math.max(1, sequences / length)
local kept = math.ceil(math.min(max_entries, math.floor(free_bytes() / free_bytes_per_entry)) / changes_per_entry)
if length - (gap and 1 or 0) <= kept then return 0 end

continue_when_full()
if gap then redis.call('XDEL', LOG, gap .. '-0') end
local dropped = redis.call('XTRIM', LOG, 'MAXLEN', string.format('%.0f', kept))
-- A stream grows only at its end. That will do, because a publisher vouches for nothing before it has read to the end.
log('GAP', '', '', '0', '0')
local oldest = redis.call('XRANGE', LOG, '-', '+', 'COUNT', 1)[1][1]
redis.call('HSET', META, 'floor', string.match(oldest, '^%d+'), 'gap', redis.call('GET', SEQUENCE))
-- A gap that was closed has used up a number. Rounding down keeps it from counting as a change.
return math.floor(dropped * math.max(sequences, length) / length)
