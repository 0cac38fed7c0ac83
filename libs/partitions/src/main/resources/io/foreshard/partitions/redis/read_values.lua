-- The reads of clients, which the caller judges. Every call and every column costs about as much as a whole GET, so this asks and answers only what a read
-- needs, in one flat list. ARGV has the bytes of values after which no further item is answered, the first letter of each item's core.store.ReadPurpose,
-- and then the keys of item and customer in turn. A small letter says that the item has probes. They come last, each item's after the number of their words.
-- After the time and the rule, the answer has five columns for each item:
--   1, 2  its own record as a list and nil, or else the home and epoch of its customer's entry, which are nil if there is none
--   3, 4  its version or else the version floor, and its expiry; or nil
--   5     its string, what read_elements returns, its kind and size if an outline is requested, or nil
-- The last column lists the places of the items that are tracked as requested.
local call = redis.call
local meta = call('HMGET', META, 'rule_epoch', 'rule_partitions', 'version_floor')
local columns, n, tracked = {now_millis(), meta[1] or '', meta[2] or ''}, 3, {}
local bytes_left, purposes, CACHE, OUTLINE = tonumber(ARGV[1]), ARGV[2], string.byte('CO', 1, 2)
local entry, entry_key
local SMALL, TO_SMALL, probes_end = string.byte('a'), 32, 2 * #purposes + 2
for place = 1, #purposes do
    local key, owner_key = ARGV[2 * place + 1], ARGV[2 * place + 2]
    local purpose, probes_at = string.byte(purposes, place), nil
    if purpose >= SMALL then
        purpose, probes_at = purpose - TO_SMALL, probes_end + 2
        probes_end = probes_at + ARGV[probes_at - 1] - 1
    end
    local held = call('HMGET', key, 'role', 'kind', 'version', 'expires', purpose == OUTLINE and 'size' or 'value')
    local role, kind, is_copied = held[1], held[2], false
    if role and role ~= 'INHERIT' then
        local own = call('HMGET', key, 'epoch', 'fence_epoch', 'fence_claim', 'closed', 'inherited', 'successor')
        columns[n + 1] = {role, own[1] or '0', own[2] or '0', own[3] or '0', own[4] or '0', own[5] or '0', own[6] or ''}
        columns[n + 2] = false
    else
        if owner_key ~= entry_key then entry, entry_key = call('HMGET', owner_key, 'home', 'epoch', 'transfer'), owner_key end
        columns[n + 1], columns[n + 2], is_copied = entry[1], entry[2], entry[3]
    end
    columns[n + 3], columns[n + 4] = held[3] or meta[3], held[4]
    if purpose == OUTLINE then
        columns[n + 5] = kind and kind .. ' ' .. held[5]
    elseif kind == 'STRING' or not kind then
        columns[n + 5] = kind and held[5]
        bytes_left = bytes_left - (kind and #held[5] or 0)
    else
        local weight
        columns[n + 5], weight = read_elements(key, kind, probes_at, probes_end)
        bytes_left = bytes_left - weight
    end
    -- A read must not fail because the store takes no writes. The log vouches for no copy while the customer migrates.
    if held[3] and purpose == CACHE and not is_copied
        and (call('HGET', key, 'tracked') ~= '0' or type(redis.pcall('HSET', key, 'tracked', '16')) == 'number') then
        tracked[#tracked + 1] = place - 1
    end
    n = n + 5
    if bytes_left < 0 then break end
end
columns[n + 1] = tracked
return columns
