-- Role, what it inherits from, and data of each item asked for; judged by the caller.
-- ARGV: what else to do ('' or 'SHADOW'), how large a value may be that comes along (else its kind is LARGE), then customer and item in turn.
local mode, most = ARGV[1], tonumber(ARGV[2])
local meta = redis.call('HMGET', META, 'rule_epoch', 'rule_partitions')
local rows = {now_millis(), meta[1] or '', meta[2] or ''}
for i = 3, #ARGV, 2 do
    local customer, item = ARGV[i], ARGV[i + 1]
    local key, held = item_key(customer, item), load(customer, item)
    local entry = redis.call('HMGET', customer_key(customer), 'home', 'epoch')
    if mode == 'SHADOW' and held.role == 'SHADOW' then redis.call('HINCRBY', key, 'shadow_reads', 1) end
    local parts = held.size > most and {'LARGE', '', '', {}} or content(customer, item, held)
    local shadow = redis.call('HMGET', key, 'shadow_as_of', 'shadow_reads', 'tied_until')
    rows[#rows + 1] = {
        held.role, held.epoch, held.fence_epoch, held.fence_claim, held.closed, held.inherited, held.successor,
        entry[1] or '', entry[2] or '', held.version, parts[1], parts[2], parts[3], parts[4],
        shadow[1] or '0', shadow[2] or '0', shadow[3] or '0'
    }
end
return rows
