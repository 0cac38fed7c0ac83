-- The reads of clients, which the caller judges. Every call and every column costs about as much as a whole GET, so this asks and answers only what a read
-- needs, in one flat list. ARGV has customer and item in turn, and then the bytes of values after which no further item is answered.
-- After the time and the rule, the answer has five columns for each item:
--   1, 2  its own record as a list and nil, or else the home and epoch of its customer's entry, which are nil if there is none
--   3, 4  its version or else the version floor, and its expiry; or nil
--   5     its string, the list of its fields, or nil
local call = redis.call
local meta = call('HMGET', META, 'rule_epoch', 'rule_partitions', 'version_floor')
local columns, n = {now_millis(), meta[1] or '', meta[2] or ''}, 3
local bytes_left = tonumber(ARGV[#ARGV])
for i = 1, #ARGV - 1, 2 do
    local customer, item = ARGV[i], ARGV[i + 1]
    local key = item_key(customer, item)
    local held = call('HMGET', key, 'role', 'kind', 'version', 'expires', 'value')
    local role, kind = held[1], held[2]
    if role and role ~= 'INHERIT' then
        local own = call('HMGET', key, 'epoch', 'fence_epoch', 'fence_claim', 'closed', 'inherited', 'successor')
        columns[n + 1] = {role, own[1] or '0', own[2] or '0', own[3] or '0', own[4] or '0', own[5] or '0', own[6] or ''}
        columns[n + 2] = false
    else
        local entry = call('HMGET', customer_key(customer), 'home', 'epoch')
        columns[n + 1], columns[n + 2] = entry[1], entry[2]
    end
    columns[n + 3], columns[n + 4] = held[3] or meta[3], held[4]
    columns[n + 5] = (kind == 'STRING' and held[5]) or (kind == 'HASH' and call('HGETALL', fields_key(customer, item)))
    n = n + 5
    if kind == 'HASH' then
        -- The caller's driver holds each name and each value in an array of its own.
        for _, part in ipairs(columns[n]) do bytes_left = bytes_left - #part - 24 end
    elseif columns[n] then
        bytes_left = bytes_left - #columns[n]
    end
    if bytes_left < 0 then break end
end
return columns
