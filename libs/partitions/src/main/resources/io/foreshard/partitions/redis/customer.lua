-- What the scripts share that serve core.customers.CustomerStore. The rules are the caller's.
-- Returns the pass, the rule's epoch and partitions, and the home, epoch, transfer and fence of a customer's record.
local function customer_record(customer)
    local entry = redis.call('HMGET', customer_key(customer), 'home', 'epoch', 'transfer', 'pass')
    local meta = redis.call('HMGET', META, 'rule_epoch', 'rule_partitions')
    local fence, past = redis.call('ZSCORE', CUSTOMER_FENCES, customer), horizon('moves')
    fence = fence and string.format('%.0f', fence) or '0'
    return {entry[4] or '0', meta[1] or '', meta[2] or '', entry[1] or '', entry[2] or '', entry[3] or '', compare(fence, past) > 0 and fence or past}
end

-- Returns the key after which the pass continues, which is empty at its end, and a row for each key: its name, role, fence, version and content.
local function read_keys(customer, pass, after, most_keys, most_bytes)
    local names, prefix
    if pass == '0' then
        names, prefix = redis.call('ZRANGEBYLEX', list_key(customer), '(' .. after, '+', 'LIMIT', 0, most_keys + 1), ''
    else
        prefix = in_pass(pass, '')
        names = redis.call('ZRANGEBYLEX', written_key(customer), '(' .. prefix .. after, '(' .. in_pass(pass + 1, ''), 'LIMIT', 0, most_keys + 1)
    end
    local entry = redis.call('HMGET', customer_key(customer), 'home', 'epoch', 'pass')
    local epoch = entry[1] == 'copying-by-rule' and redis.call('HGET', META, 'rule_epoch') or entry[2]
    local rows, bytes = {''}, 0
    for place, name in ipairs(names) do
        if place > most_keys or bytes > most_bytes then
            rows[1] = rows[#rows][1]
            break
        end
        local item = string.sub(name, #prefix + 1)
        local held = load(customer, item)
        if held.role ~= 'INHERIT' then held.kind, held.version, held.size = nil, '0', 0 end
        rows[place + 1] = {item, held.role, held.fence_epoch, held.version, unpack(content(customer, item, held))}
        bytes = bytes + held.size
        if pass == '0' and entry[3] and held.version ~= '0' and redis.call('HGET', item_key(customer, item), 'tracked') ~= '0' then
            continue_when_full() -- so that a full partition can be evacuated
            log('FREEZE', customer, item, epoch, held.version)
        end
    end
    return rows
end
