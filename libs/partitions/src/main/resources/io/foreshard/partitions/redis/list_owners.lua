-- Some customers that have a list of items or a home: the next cursor, then their ids. A customer that has both comes with its list.
local found = redis.call('SCAN', ARGV[1], 'MATCH', 'fs:[lc]:*', 'COUNT', ARGV[2])
local rows = {found[1]}
for _, key in ipairs(found[2]) do
    local customer = string.sub(key, #list_key('') + 1)
    if key == list_key(customer) or redis.call('EXISTS', list_key(customer)) == 0 then rows[#rows + 1] = customer end
end
return rows
