-- Removes the open gap from the log if it has this sequence.
if redis.call('HGET', META, 'gap') ~= ARGV[1] then return 0 end
redis.call('HDEL', META, 'gap')
return redis.call('XDEL', LOG, ARGV[1] .. '-0')
