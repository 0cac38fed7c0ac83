-- Takes or renews the turn to trim for some milliseconds, unless another holder has it. Returns 1 if this one has it now.
local TURN, holder, millis = 'fs:turn', ARGV[1], ARGV[2]
if (redis.call('GET', TURN) or holder) ~= holder then return 0 end
continue_when_full()
redis.call('SET', TURN, holder, 'PX', millis)
return 1
