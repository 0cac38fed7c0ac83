-- One write of a client: core.store.OwnerRules, MutationRules and RememberedReplies, to the letter.
-- A call to Redis costs about as much as a whole SET, and a new table or function a good part of one. So what the writes of a batch can share is done once.
local self, rule_epoch, limit, deadline = ARGV[1], ARGV[2], tonumber(ARGV[3]), ARGV[4]
local now = now_millis()
local NOTHING, MAX_FIELDS = {}, 250000

-- What the batch still has to store: times and entries for the index of operations, name, epoch and version of each change, and the growth of the store.
local ages, changes, more_items, more_bytes = {}, {}, 0, 0

-- The changes of a batch share one entry under the last of their sequences; see RedisChangeLog.
local function log_changes(number)
    if number > 1 then
        local last = redis.call('INCRBY', SEQUENCE, number)
        redis.call('XADD', LOG, string.format('%.0f-0', last), 'kind', 'WRITES', 'changes', table.concat(changes, '\255'))
    elseif number == 1 then
        local customer, item = string.match(changes[1], '^([^:]*):(.*)$')
        log('WRITE', customer, item, changes[2], changes[3])
    end
end

local function finish_batch()
    call_in_parts('ZADD', OPERATIONS, ages)
    grow(more_items, more_bytes)
    if #changes > 0 then log_changes(#changes / 3) end
end

-- The terms are all that similar writes have in common; see RedisArguments. For a write that returns a string, delta is the length of the longest one that is
-- remembered.
local function parse_terms(text)
    local parts = {string.match(text, '^' .. string.rep('([^|]*)|', 13) .. '(.*)$')}
    return {
        mutation = parts[1], kind = parts[2], expiry = parts[3], expires_at = parts[4], condition = parts[5], flag = parts[6] == '1',
        delta = parts[7], if_version = parts[8], only_if_known = parts[9] == '1', must_be_remembered = parts[10] == '1',
        follows = parts[11] == '1', fields = tonumber(parts[12]), epoch = parts[13], rule_home = parts[14]
    }
end

-- The write at hand, and what its item holds. expires is empty if the item has no value or no end.
local terms, name, operation, held_version, held_size, present, expires

local function accepted(reply, amount, text, version, repeated)
    if reply == 'DONE' and not repeated then return {'DONE', version, expires} end
    return {'ACCEPTED', reply, amount or '0', text or '', version, expires, repeated and '1' or '0'}
end

local function digest(text) return string.format('%.0f', tonumber('0x' .. string.sub(redis.sha1hex(text), 1, 13))) end

local function remember_reply(reply, amount, text, version)
    if reply == 'TEXT' and #text > tonumber(terms.delta) then reply, amount, text = 'AMOUNT', digest(text), nil end
    redis.call('HSET', OPERATIONS_OF .. name, operation, now .. '|' .. version .. '|' .. reply .. '|' .. (amount or '0') .. '|' .. (text or ''))
    ages[#ages + 1] = now
    ages[#ages + 1] = operation .. name
end

local function unchanged(reply, amount, text)
    if terms.must_be_remembered then remember_reply(reply, amount, text, held_version) end
    return accepted(reply, amount, text, held_version)
end

local function repetition(known, kind)
    local _, version, reply, amount, text = string.match(known, '^(%d+)|(%d+)|([A-Z_]+)|(%-?%d+)|(.*)$')
    if reply == 'AMOUNT' and terms.flag and terms.mutation ~= 'HASH_PUT' and kind == 'STRING' then
        local value = redis.call('HGET', ITEM .. name, 'value')
        if digest(value) == amount then reply, amount, text = 'TEXT', nil, value end
    end
    return accepted(reply, amount, text, version, true)
end

-- Nil if this store may take the write.
local function refusal(customer, item, role, epoch)
    local home, home_epoch = '', ''
    if role == 'INHERIT' then
        home, home_epoch = inherited_home(customer, rule_epoch, terms.rule_home)
        if not home then return {'RULE'} end
        if home == self and home_epoch == terms.epoch then return nil end
    elseif (role == 'OWNER' or role == 'PREPARED') and epoch == terms.epoch then
        return nil
    end
    local held = load(customer, item)
    return {'REFUSED', held.role, held.epoch, held.fence_epoch, held.fence_claim, held.closed, held.inherited, held.successor, home, home_epoch}
end

local function is_wrong_type(mutation, kind)
    if kind == 'HASH' then
        return mutation == 'ADD' or mutation == 'APPEND' or (terms.flag and (mutation == 'PUT' or mutation == 'DELETE' or mutation == 'EXPIRE'))
    end
    return kind == 'STRING' and (mutation == 'HASH_PUT' or mutation == 'HASH_REMOVE' or mutation == 'HASH_ADD')
end

local function field_sizes(pairs_list, replaces)
    local total = replaces and 0 or (present and held_size or 0)
    for i = 1, #pairs_list, 2 do
        local old = (not replaces and present) and redis.call('HGET', FIELDS .. name, pairs_list[i]) or false
        total = total + #pairs_list[i + 1] + (old and -#old or #pairs_list[i])
    end
    return total
end

-- Whether the hash would grow beyond the limit if these fields were set.
local function has_too_many_fields(pairs_list, replaces)
    local before = present and redis.call('HLEN', FIELDS .. name) or 0
    local most, count = math.max(MAX_FIELDS, before), (replaces and 0 or before) + #pairs_list / 2
    if count > most and present and not replaces then
        for i = 1, #pairs_list, 2 do count = count - redis.call('HEXISTS', FIELDS .. name, pairs_list[i]) end
    end
    return count > most
end

-- Does the write whose arguments begin at this place, and returns its answer.
local function apply(given_terms, at, given_name)
    terms, name, operation = given_terms, given_name, ARGV[at + 3]
    local customer, item, new_value, key = ARGV[at + 1], ARGV[at + 2], ARGV[at + 4], ITEM .. name
    if terms.expiry == 'AFTER' then terms.expiry, terms.expires_at = 'AT', add(now, terms.expires_at) end
    local mutation, expiry, expires_at, condition, flag = terms.mutation, terms.expiry, terms.expires_at, terms.condition, terms.flag
    local held = redis.call('HMGET', key, 'kind', 'version', 'expires', 'size', 'role', 'epoch')
    local held_kind, held_expires, role = held[1] or nil, held[3] or '', held[5] or 'INHERIT'
    local refused = refusal(customer, item, role, held[6] or '0')
    if refused then return refused end
    if terms.only_if_known and not held_kind and redis.call('EXISTS', list_key(customer)) == 0 then return {'UNKNOWN_CUSTOMER'} end
    held_version, held_size = held[2] or '0', tonumber(held[4] or '0')
    if held_version == '0' then held_version = version_floor() end
    if role == 'PREPARED' then
        -- The epoch that the write carries proves the commit.
        redis.call('HSET', key, 'role', 'OWNER')
    end

    present = held_kind and (held_expires == '' or compare(held_expires, now) > 0)
    expires = present and held_expires or ''
    local kind = present and held_kind or nil
    local known = redis.call('HGET', OPERATIONS_OF .. name, operation)
    if known then return repetition(known, kind) end
    if terms.if_version ~= '' and terms.if_version ~= held_version then return unchanged('NOT_PERFORMED') end
    if is_wrong_type(mutation, kind) then return unchanged('WRONG_TYPE') end

    local list = terms.fields > 0 and {} or NOTHING
    for i = 1, terms.fields do list[i] = ARGV[at + 4 + i] end
    local value = ''
    if kind == 'STRING' and (flag or mutation == 'ADD' or mutation == 'APPEND') then value = redis.call('HGET', key, 'value') end
    local previous = flag and (present and 'TEXT' or 'NONE') or nil
    local reply, amount, text = nil, nil, flag and value or nil
    -- What to do: 'string' and 'hash' replace the value, 'fields' changes some, 'expiry' none, 'delete' all of it.
    local action, after, size, set, removed = nil, nil, held_size, NOTHING, NOTHING

    if mutation == 'PUT' then
        if (condition == 'IF_ABSENT' and present) or (condition == 'IF_PRESENT' and not present) then
            return unchanged(previous or 'NOT_PERFORMED', nil, text)
        end
        reply = previous or 'DONE'
        if expiry == 'AT' and compare(expires_at, now) <= 0 then
            action = present and 'delete' or nil
        elseif terms.kind == 'STRING' then
            action, after, size = 'string', new_value, #new_value
        else
            action, set, size = 'hash', list, field_sizes(list, true)
        end
        if action ~= 'delete' and action then
            expires = (expiry == 'AT' and expires_at) or (expiry == 'KEEP' and expires) or ''
        end
    elseif mutation == 'DELETE' then
        reply = previous or (present and 'DONE' or 'NOT_PERFORMED')
        action = present and 'delete' or nil
    elseif mutation == 'EXPIRE' then
        local limited = expires ~= ''
        local order = limited and compare(expires_at, expires) or -1
        local met = condition == 'ALWAYS' or (condition == 'IF_NONE' and not limited) or (condition == 'IF_SET' and limited)
            or (condition == 'IF_LATER' and order > 0) or (condition == 'IF_EARLIER' and order < 0)
            or (condition == 'IF_SET_AND_EARLIER' and limited and order < 0)
        if not present or not met or expiry == 'KEEP' or (expiry == 'NEVER' and expires == '') then
            return unchanged(previous or 'NOT_PERFORMED', nil, text)
        end
        reply = previous or 'DONE'
        if expiry == 'AT' and compare(expires_at, now) <= 0 then
            action = 'delete'
        else
            action, expires = 'expiry', expiry == 'AT' and expires_at or ''
        end
    elseif mutation == 'ADD' then
        local total, failure = add(present and value or '0', terms.delta)
        if not total then return unchanged(failure) end
        reply, amount, action, after, size = 'AMOUNT', total, 'string', total, #total
    elseif mutation == 'APPEND' then
        -- The length first: a value beyond the limit is not even built.
        size = #value + #new_value
        if size > limit then return unchanged('TOO_LARGE') end
        reply, amount, action, after = 'AMOUNT', string.format('%.0f', size), 'string', value .. new_value
    elseif mutation == 'HASH_PUT' then
        local added = 0
        for i = 1, #list, 2 do
            if not present or redis.call('HEXISTS', FIELDS .. name, list[i]) == 0 then added = added + 1 end
        end
        reply, amount = 'AMOUNT', tostring(added)
        if flag and added == 0 then return unchanged(reply, amount) end
        action, set, size, text = 'fields', list, field_sizes(list, false), nil
    elseif mutation == 'HASH_REMOVE' then
        size, removed = present and held_size or 0, {}
        for i = 1, #list do
            local old = present and redis.call('HGET', FIELDS .. name, list[i]) or false
            if old then
                removed[#removed + 1] = list[i]
                size = size - #old - #list[i]
            end
        end
        reply, amount = 'AMOUNT', tostring(#removed)
        if #removed == 0 then return unchanged(reply, amount) end
        action = redis.call('HLEN', FIELDS .. name) == #removed and 'delete' or 'fields'
    elseif mutation == 'HASH_ADD' then
        local total, failure = add(present and redis.call('HGET', FIELDS .. name, list[1]) or '0', terms.delta)
        if not total then return unchanged(failure) end
        set = {list[1], total}
        reply, amount, action, size = 'AMOUNT', total, 'fields', field_sizes({list[1], total}, false)
    end
    if not action then return unchanged(reply, amount, text) end
    -- All fields but one take a byte, so those of a smaller hash need not be counted.
    if action ~= 'delete' and action ~= 'expiry'
        and (size > limit or (size >= MAX_FIELDS and #set > 0 and has_too_many_fields(set, action == 'hash'))) then
        expires = present and held_expires or ''
        return unchanged('TOO_LARGE')
    end

    -- From here on nothing may fail: a script is not rolled back.
    -- Redis refuses a script when memory is used up only at its first write, and only if that one needs memory. So only a deletion begins by freeing some.
    if #removed > 0 then continue_when_full() end
    local version = successor(held_version)
    if action == 'delete' then
        kind, size, expires = nil, 0, ''
        redis.call('HDEL', key, 'kind', 'value', 'expires')
        redis.call('HSET', key, 'version', version, 'size', '0')
    elseif action == 'string' and held_kind == 'STRING' and size == held_size then
        kind = 'STRING'
        redis.call('HSET', key, 'version', version, 'value', after)
    elseif action == 'string' then
        kind = 'STRING'
        redis.call('HSET', key, 'version', version, 'size', string.format('%d', size), 'kind', kind, 'value', after)
    elseif action == 'expiry' then
        redis.call('HSET', key, 'version', version)
    else
        kind = 'HASH'
        redis.call('HSET', key, 'version', version, 'size', string.format('%d', size), 'kind', kind)
        if held_kind == 'STRING' then redis.call('HDEL', key, 'value') end
    end
    local keeps_fields = present and (action == 'fields' or action == 'expiry')
    if held_kind == 'HASH' and not keeps_fields then redis.call('DEL', FIELDS .. name) end
    if #set > 0 then call_in_parts('HSET', FIELDS .. name, set) end
    if #removed > 0 and keeps_fields then call_in_parts('HDEL', FIELDS .. name, removed) end
    if expires ~= held_expires and kind then
        if expires == '' then redis.call('HDEL', key, 'expires') else redis.call('HSET', key, 'expires', expires) end
    end
    -- An item that has a value is on its customer's list already.
    if not held_kind then redis.call('ZADD', list_key(customer), '0', item) end
    more_items, more_bytes = more_items + (kind and 1 or 0) - (held_kind and 1 or 0), more_bytes + size - held_size
    remember_reply(reply, amount, text, version)
    local last = #changes
    changes[last + 1], changes[last + 2], changes[last + 3] = name, terms.epoch, version
    return accepted(reply, amount, text, version)
end
