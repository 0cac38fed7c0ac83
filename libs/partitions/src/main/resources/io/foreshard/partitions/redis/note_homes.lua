-- Gives customers a home unless they have one; each comes as id, partition and epoch. Returns the same three for the homes that they have now, or
-- nothing if the store holds a rule of another epoch, or has obeyed a retirement since the epoch of the second argument.
local rows = {}
if redis.call('HGET', META, 'rule_epoch') ~= ARGV[1] or is_past('homes', ARGV[2]) then return rows end
continue_when_full() -- so that a full partition can leave the default rule
for i = 3, #ARGV, 3 do
    local known = redis.call('HMGET', customer_key(ARGV[i]), 'home', 'epoch')
    if not known[1] then
        known = {ARGV[i + 1], ARGV[i + 2]}
        redis.call('HSET', customer_key(ARGV[i]), 'home', known[1], 'epoch', known[2])
    end
    rows[#rows + 1] = ARGV[i]
    rows[#rows + 1] = known[1]
    rows[#rows + 1] = known[2]
end
return rows
