-- Replaces the record of a customer, and does the work. Returns a name of CustomerStore.Status, the record, and the keys that were read.
-- After the rule's epoch come pass, home, epoch, transfer and fence, as they were seen and as they are to be. A read then has the arguments of read_keys.
-- Any other work has eight for each key, and the names and values of its fields.
local customer, work, attempt, raises_floor, FIRST = ARGV[1], ARGV[13], ARGV[14], ARGV[15] == '1', 16
local pass, home, epoch, transfer, fence = ARGV[8], ARGV[9], ARGV[10], ARGV[11], ARGV[12]
local seen = customer_record(customer)
if seen[2] ~= ARGV[2] or seen[1] ~= ARGV[3] or seen[4] ~= ARGV[4] or seen[5] ~= ARGV[5] or seen[6] ~= ARGV[6] or seen[7] ~= ARGV[7] then
    return {'OUTDATED', seen}
end

local keys, at = {}, FIRST
while work ~= 'READ' and at <= #ARGV do
    local given = {
        item = ARGV[at], version = ARGV[at + 1], kind = ARGV[at + 2], value = ARGV[at + 3], size = ARGV[at + 4], expires = ARGV[at + 5],
        is_pinned = ARGV[at + 6] == '1', fields = {}, held = load(customer, ARGV[at])
    }
    if given.version ~= '0' and given.held.role ~= 'INHERIT' and given.held.role ~= 'RELEASED' then return {'CONFLICT', seen} end
    for i = 1, tonumber(ARGV[at + 7]) do given.fields[i] = ARGV[at + 7 + i] end
    keys[#keys + 1] = given
    at = at + 8 + #given.fields
end

-- Redis refuses a script when memory is used up only at its first write. A full store takes no further page, but a migration that has frozen must end.
if work ~= 'INSTALL' or home == 'prepared-for-move' then continue_when_full() end
redis.call('ZADD', CUSTOMER_FENCES, fence == seen[7] and 'XX' or 'CH', fence, customer)

local function raised_fence(held) return compare(held.fence_epoch, attempt) > 0 and held.fence_epoch or attempt end

-- Leaves only the fence of a record.
local function remove(item, held)
    local key = item_key(customer, item)
    redis.call('UNLINK', key, element_keys(customer, item))
    count(held, nil, 0)
    if held.fence_epoch == '0' then return end
    if work == 'DELETE' then
        redis.call('HSET', key, 'fence_epoch', held.fence_epoch, 'fence_claim', held.fence_claim, 'closed', held.closed)
    else
        redis.call('HSET', key, 'fence_epoch', raised_fence(held), 'fence_claim', '1', 'closed', '1')
    end
end

local function install(given, key, held)
    if held.version ~= '0' or held.role ~= 'INHERIT' or held.fence_epoch ~= '0' then remove(given.item, held) end
    local record = {'version', given.version, 'size', given.size, 'tracked', '0'}
    local function also(name, value) record[#record + 1], record[#record + 2] = name, value end
    if given.kind ~= '' then also('kind', given.kind) end
    if given.kind == 'STRING' then also('value', given.value) end
    if given.expires ~= '' then also('expires', given.expires) end
    if given.is_pinned and held.fence_epoch == '0' then
        also('fence_epoch', '1')
        also('closed', '1')
    end
    redis.call('HSET', key, unpack(record))
    put_elements(customer .. ':' .. given.item, given.kind, given.fields)
end

local listed, more_items, more_bytes = {}, 0, 0
for _, given in ipairs(keys) do
    local key, held = item_key(customer, given.item), given.held
    if work == 'INSTALL' then
        if given.version ~= '0' then
            install(given, key, held)
            more_items, more_bytes = more_items + (given.kind ~= '' and 1 or 0), more_bytes + given.size
        elseif held.role == 'INHERIT' and held.version == '0' then
            redis.call('HSET', key, 'role', 'RELEASED')
        end
        listed[#listed + 1], listed[#listed + 2] = '0', given.item
    elseif work == 'GATHER' then
        if held.role == 'OWNER' and compare(held.epoch, attempt) < 0 then
            redis.call('HSET', key, 'role', 'INHERIT', 'epoch', '0', 'fence_epoch', raised_fence(held), 'fence_claim', '1', 'closed', '1')
        end
    elseif held.role == 'INHERIT' or (work == 'CLEAR' and held.role == 'RELEASED' and held.version == '0') then
        if raises_floor and held.version ~= '0' then raise_floor_above(held.version) end
        remove(given.item, held)
        redis.call('ZREM', list_key(customer), given.item)
    end
end
call_in_parts('ZADD', list_key(customer), listed)
grow(more_items, more_bytes)

redis.call('DEL', customer_key(customer))
if home ~= '' then redis.call('HSET', customer_key(customer), 'home', home, 'epoch', epoch) end
if transfer ~= '' then redis.call('HSET', customer_key(customer), 'transfer', transfer) end
if pass ~= '0' then redis.call('HSET', customer_key(customer), 'pass', pass) else redis.call('UNLINK', written_key(customer)) end
-- Sweeps have left the customer's expired values alone meanwhile.
if transfer == '' and seen[6] ~= '' then redis.call('HINCRBY', SIZE, 'endings', '1') end
return {'DONE', customer_record(customer), work == 'READ' and read_keys(customer, ARGV[FIRST], ARGV[FIRST + 1], tonumber(ARGV[FIRST + 2]), tonumber(ARGV[FIRST + 3])) or nil}
