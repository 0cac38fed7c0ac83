-- One write of a client: core.store.OwnerRules, MutationRules, Tracking and RememberedReplies, to the letter.
-- A call to Redis costs about as much as a whole SET, and a new table or text a good part of one. So what the writes of a batch can share is done once.
local self, rule_epoch, limit = ARGV[1], ARGV[2], tonumber(ARGV[3])
local call, now = redis.call, now_millis()
local NOTHING, MAX_FIELDS = {}, 250000
local held_rule_epoch, floor = unpack(call('HMGET', META, 'rule_epoch', 'version_floor'))
-- Release 0.6 caches without asking for that.
local logs_all = serves_release_06()

-- What the batch still has to store: name, epoch and version of each logged change, the growth of the store, and whether a value has got an end.
local has_effect, changes, more_items, more_bytes, has_ending = false, {}, 0, 0, false
-- The strings that its writes return, those that its receipt keeps, and the customers whose data is in that.
local texts, kept_texts, customers = {}, {}, {}

-- The changes of a batch share one entry under the last of their sequences; see RedisChangeLog.
local function log_changes(number)
    if number > 1 then
        local last = call('INCRBY', SEQUENCE, number)
        call('XADD', LOG, string.format('%.0f-0', last), 'kind', 'WRITES', 'changes', table.concat(changes, '\255'))
    elseif number == 1 then
        local customer, item = string.match(changes[1], '^([^:]*):(.*)$')
        log('WRITE', customer, item, changes[2], changes[3])
    end
end

local function finish_batch()
    if has_ending then call('HINCRBY', SIZE, 'endings', '1') end
    grow(more_items, more_bytes)
    if #changes > 0 then log_changes(#changes / 3) end
end

-- The terms are all that similar writes have in common; see RedisArguments. For a write that returns a string, delta is the length of the longest one that is
-- remembered.
local function parse_terms(text)
    local parts = {string.match(text, '^' .. string.rep('([^|]*)|', 13) .. '(.*)$')}
    return {
        mutation = parts[1], kind = parts[2], expiry = parts[3], expires_at = parts[4], condition = parts[5], flag = parts[6] == '1',
        delta = parts[7], if_version = parts[8], only_if_known = parts[9] == '1', is_cacheable = parts[10] == '1',
        follows = parts[11] == '1', fields = tonumber(parts[12]), epoch = parts[13], rule_home = parts[14]
    }
end

-- The write at hand, and what its item holds. expires is empty if the item has no value or no end.
local terms, key, owner_key, held_version, held_size, present, expires
local function name() return string.sub(key, #ITEM + 1) end
local function customer() return string.sub(owner_key, #CUSTOMER + 1) end

local function accepted(reply, amount, text, version, tracked)
    if reply == 'TEXT' then
        local is_kept = #text <= tonumber(terms.delta)
        texts[#texts + 1] = text
        if is_kept then kept_texts[#kept_texts + 1] = text end
        amount = #text .. ' ' .. (is_kept and '' or string.format('%.0f', tonumber('0x' .. string.sub(redis.sha1hex(text), 1, 13))))
    end
    if amount then customers[#customers + 1] = customer() end
    return '+' .. reply .. ' ' .. version .. ' ' .. tracked .. ' ' .. expires .. ' ' .. (amount or '')
end

local function unchanged(reply, amount, text) return accepted(reply, amount, text, held_version, '0') end

-- Nil if this store may take the write. The writes of one customer are mostly neighbours.
local entry, entry_key, home, home_epoch
local function refusal(role, epoch, is_new)
    local inherits = role == 'INHERIT'
    if inherits then
        if owner_key ~= entry_key then
            entry, entry_key = call('HMGET', owner_key, 'home', 'epoch', 'pass'), owner_key
            home, home_epoch = home_of(entry, self)
            if home == 'prepared-for-move' then home = self end
        end
        if not home and held_rule_epoch ~= rule_epoch then return 'RULE' end
    end
    local owns = inherits and (home or terms.rule_home) == self and (home_epoch or rule_epoch) == terms.epoch
        or (role == 'OWNER' or role == 'PREPARED') and epoch == terms.epoch
    if owns and not (is_new and terms.only_if_known and call('EXISTS', list_key(customer())) == 0) then return nil end
    local held = load(customer(), string.sub(key, #owner_key + 2))
    return table.concat({'REFUSED', held.role, held.epoch, held.fence_epoch, held.fence_claim, held.closed, held.inherited, held.successor,
        inherits and entry[1] or '', inherits and entry[2] or ''}, ' ')
end

-- A full Redis refuses a script only at its first write, and only if that one needs memory. So before a write that frees some, a command that changes
-- nothing asks on behalf of the later ones.
local fullness
local function require_memory(frees)
    if frees and not fullness then
        fullness = redis.pcall('ZADD', 'fs:never', 'XX', '0', '')
        continue_when_full()
    elseif not frees and type(fullness) == 'table' then
        error(fullness)
    end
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
        local old = (not replaces and present) and call('HGET', FIELDS .. name(), pairs_list[i]) or false
        total = total + #pairs_list[i + 1] + (old and -#old or #pairs_list[i])
    end
    return total
end

-- Whether the hash would grow beyond the limit if these fields were set.
local function has_too_many_fields(pairs_list, replaces)
    local before = present and call('HLEN', FIELDS .. name()) or 0
    local most, count = math.max(MAX_FIELDS, before), (replaces and 0 or before) + #pairs_list / 2
    if count > most and present and not replaces then
        for i = 1, #pairs_list, 2 do count = count - call('HEXISTS', FIELDS .. name(), pairs_list[i]) end
    end
    return count > most
end

-- Does the write whose arguments begin at this place, and returns its answer.
local function apply(given_terms, at)
    terms, key, owner_key = given_terms, ARGV[at + 1], ARGV[at + 2]
    if terms.expiry == 'AFTER' then terms.expiry, terms.expires_at = 'AT', add(now, terms.expires_at) end
    local mutation, expiry, expires_at, condition, flag = terms.mutation, terms.expiry, terms.expires_at, terms.condition, terms.flag
    local new_value = ARGV[at + 3]

    local held = call('HMGET', key, 'kind', 'version', 'expires', 'size', 'role', 'epoch', 'tracked')
    local held_kind, held_expires, role = held[1] or nil, held[3] or '', held[5] or 'INHERIT'
    local refused = refusal(role, held[6] or '0', not held_kind)
    if refused then return refused end
    held_version, held_size = held[2] or floor or '0', tonumber(held[4] or '0')
    if role == 'PREPARED' then
        -- The epoch that the write carries proves the commit.
        call('HSET', key, 'role', 'OWNER')
    end
    present = held_kind and (held_expires == '' or compare(held_expires, now) > 0)
    expires = present and held_expires or ''
    local kind = present and held_kind or nil
    if terms.if_version ~= '' and terms.if_version ~= held_version then return unchanged('NOT_PERFORMED') end
    if is_wrong_type(mutation, kind) then return unchanged('WRONG_TYPE') end

    local list = terms.fields > 0 and {} or NOTHING
    for i = 1, terms.fields do list[i] = ARGV[at + 3 + i] end
    local value = ''
    if kind == 'STRING' and (flag or mutation == 'ADD' or mutation == 'APPEND') then value = call('HGET', key, 'value') end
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
            if not present or call('HEXISTS', FIELDS .. name(), list[i]) == 0 then added = added + 1 end
        end
        reply, amount = 'AMOUNT', tostring(added)
        if flag and added == 0 then return unchanged(reply, amount) end
        action, set, size, text = 'fields', list, field_sizes(list, false), nil
    elseif mutation == 'HASH_REMOVE' then
        size, removed = present and held_size or 0, {}
        for i = 1, #list do
            local old = present and call('HGET', FIELDS .. name(), list[i]) or false
            if old then
                removed[#removed + 1] = list[i]
                size = size - #old - #list[i]
            end
        end
        reply, amount = 'AMOUNT', tostring(#removed)
        if #removed == 0 then return unchanged(reply, amount) end
        action = call('HLEN', FIELDS .. name()) == #removed and 'delete' or 'fields'
    elseif mutation == 'HASH_ADD' then
        local total, failure = add(present and call('HGET', FIELDS .. name(), list[1]) or '0', terms.delta)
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
    require_memory(action == 'delete' or action == 'expiry' or #removed > 0)
    local version = successor(held_version)
    if action == 'delete' then
        kind, size, expires = nil, 0, ''
        call('HDEL', key, 'kind', 'value', 'expires')
        call('HSET', key, 'version', version, 'size', '0')
    elseif action == 'string' and held_kind == 'STRING' and size == held_size then
        kind = 'STRING'
        call('HSET', key, 'version', version, 'value', after)
    elseif action == 'string' then
        kind = 'STRING'
        call('HSET', key, 'version', version, 'size', string.format('%d', size), 'kind', kind, 'value', after)
    elseif action == 'expiry' then
        call('HSET', key, 'version', version)
    else
        kind = 'HASH'
        call('HSET', key, 'version', version, 'size', string.format('%d', size), 'kind', kind)
        if held_kind == 'STRING' then call('HDEL', key, 'value') end
    end
    local keeps_fields = present and (action == 'fields' or action == 'expiry')
    if held_kind == 'HASH' and not keeps_fields then call('DEL', FIELDS .. name()) end
    if #set > 0 then call_in_parts('HSET', FIELDS .. name(), set) end
    if #removed > 0 and keeps_fields then call_in_parts('HDEL', FIELDS .. name(), removed) end
    if expires ~= held_expires and kind then
        if expires == '' then call('HDEL', key, 'expires') else call('HSET', key, 'expires', expires) end
    end
    -- An item that has a value is on its customer's list already.
    if not held_kind then call('ZADD', list_key(customer()), '0', string.sub(key, #owner_key + 2)) end
    more_items, more_bytes = more_items + (kind and 1 or 0) - (held_kind and 1 or 0), more_bytes + size - held_size
    has_effect, has_ending = true, has_ending or not kind or expires ~= held_expires

    -- A record that has no count yet is from release 0.6, or has come by a move.
    local tracked = held[7] or (held[2] and '1' or '0')
    if tracked ~= '0' or logs_all or (terms.is_cacheable and not held[2]) then
        local last = #changes
        changes[last + 1], changes[last + 2], changes[last + 3] = name(), terms.epoch, version
    end
    if role == 'INHERIT' and entry[3] then
        call('ZADD', written_key(customer()), '0', in_pass(entry[3], string.sub(key, #owner_key + 2)))
        tracked = '0'
        call('HSET', key, 'tracked', tracked)
    elseif logs_all then
        tracked = '1'
    elseif held[7] ~= '0' then
        tracked = tostring(math.max(0, tracked - 1))
        call('HSET', key, 'tracked', tracked)
    end
    return accepted(reply, amount, text, version, tracked)
end
