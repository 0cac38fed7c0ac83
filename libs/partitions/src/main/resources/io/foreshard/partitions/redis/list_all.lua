-- Some items of all customers that a value is held of, past its expiry too: the next cursor, then identity, role, version, size and customer's home of each.
local cursor, limit = ARGV[1], ARGV[2]
local prefix = item_key('', '')
prefix = string.sub(prefix, 1, #prefix - 1)
local found = redis.call('SCAN', cursor, 'MATCH', prefix .. '*', 'COUNT', limit)
local rows = {found[1]}
for _, key in ipairs(found[2]) do
    local customer, item = string.match(string.sub(key, #prefix + 1), '^([^:]*):(.*)$')
    local held = load(customer, item)
    if held.kind then
        rows[#rows + 1] = customer .. ':' .. item
        rows[#rows + 1] = held.role
        rows[#rows + 1] = held.version
        rows[#rows + 1] = string.format('%.0f', held.size)
        rows[#rows + 1] = redis.call('HGET', customer_key(customer), 'home') or ''
    end
end
return rows
