-- Ends every script, so that no answer comes from a server that has become a replica while our connection stayed open.
-- Deleting a key that never exists is the cheapest way to ask, and is neither logged nor replicated. It has to come last, because a full Redis lets
-- a script allocate memory once it has begun to write.
local refusal = redis.pcall('DEL', 'fs:never')
if type(refusal) == 'table' then
    -- A primary refuses too if it cannot save, lacks replicas, or lets this user only read. Its answers still count.
    local info = redis.pcall('INFO', 'replication')
    if string.find(refusal.err, 'READONLY', 1, true) or (type(info) == 'string' and string.find(info, 'role:slave', 1, true)) then
        return redis.error_reply('READONLY this server is a replica')
    end
end
