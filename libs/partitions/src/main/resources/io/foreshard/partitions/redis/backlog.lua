-- Returns the floor of the log, its length, and the sequence of its open gap, which is empty if it has none.
local meta = redis.call('HMGET', META, 'floor', 'gap')
return {meta[1] or '0', redis.call('XLEN', LOG), meta[2] or ''}
