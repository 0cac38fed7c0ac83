-- Raises the schema version from the first argument to the second. Returns the version that the store has afterwards, which is empty if it is not initialized.
if redis.call('HGET', META, 'schema') == ARGV[1] then
    continue_when_full()
    redis.call('HSET', META, 'schema', ARGV[2])
end
return {redis.call('HGET', META, 'schema') or ''}
