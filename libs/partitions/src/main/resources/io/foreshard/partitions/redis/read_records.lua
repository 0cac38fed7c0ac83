-- The customer's home and epoch, then a row with name, version and owner record for each item: those that follow the arguments, or else a page of its list.
local customer, after, limit = ARGV[1], ARGV[2], ARGV[3]
local items = #ARGV > 3 and {unpack(ARGV, 4)} or redis.call('ZRANGEBYLEX', list_key(customer), after == '' and '-' or '(' .. after, '+', 'LIMIT', 0, limit)
local entry = redis.call('HMGET', customer_key(customer), 'home', 'epoch')
local rows = {entry[1] or '', entry[2] or ''}
for _, item in ipairs(items) do
    local held = load(customer, item)
    rows[#rows + 1] = {item, held.version, held.role, held.epoch, held.fence_epoch, held.fence_claim, held.closed, held.inherited, held.successor}
end
return rows
