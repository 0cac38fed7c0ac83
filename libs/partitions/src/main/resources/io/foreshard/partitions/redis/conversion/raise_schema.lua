-- Raises the schema version to the argument. Returns 1 if it was lower.
if compare(redis.call('HGET', META, 'schema'), ARGV[1]) >= 0 then return 0 end
continue_when_full()
redis.call('HSET', META, 'schema', ARGV[1])
return 1
