-- One write of a client: core.store.OwnerRules, MutationRules, KeyReservation, Tracking and RememberedReplies, to the letter.
-- A call to Redis costs about as much as a whole SET, and a new table or text a good part of one. So what the writes of a batch can share is done once.
local self, rule_epoch, limit = ARGV[1], ARGV[2], tonumber(ARGV[3])
local call, now = redis.call, now_millis()
local NOTHING, MAX_ELEMENTS = {}, 250000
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

-- The terms are all that similar writes have in common; see RedisArguments. The guard of a conditional write is partitions.codec.FlatMutation.Guard.
-- For a write that returns a string, delta is the length of the longest one that is
-- remembered.
local function parse_terms(text)
    local parts = {string.match(text, '^' .. string.rep('([^|]*)|', 16) .. '(.*)$')}
    local if_version, presence, holder, reserved_millis = string.match(parts[8], '^(.*),(.*),(.*),(.*)$')
    return {
        mutation = parts[1], kind = parts[2], expiry = parts[3], expires_at = parts[4], condition = parts[5], flag = parts[6] == '1',
        delta = parts[7], if_version = if_version, presence = presence, holder = holder ~= '0' and holder or nil, reserved_millis = reserved_millis,
        only_if_known = parts[9] == '1', is_cacheable = parts[10] == '1',
        follows = parts[11] == '1', joins = tonumber(parts[12]), ties = parts[13] == '1', fields = tonumber(parts[14]), names = tonumber(parts[15]),
        epoch = parts[16], rule_home = parts[17]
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
    if mutation == 'PATCH' or mutation == 'HASH_ADD' then return kind and terms.kind ~= '' and kind ~= terms.kind end
    return kind and kind ~= 'STRING' and (mutation == 'ADD' or mutation == 'APPEND' or terms.flag)
end

-- Compares a patch with the collection: see core.store.ElementRules. Returns the number of new elements, whether any differs, the new size, the
-- names to remove, and the places that end.
local function compare_elements(set, names)
    local added, differs, size, removed, ended = 0, false, present and held_size or 0, {}, {}
    local function take_out(element, value)
        local old = present and call('HGET', FIELDS .. name(), element)
        if old then size = size - #element - #old end
        if old and old ~= value and terms.kind ~= 'HASH' then ended[#ended + 1] = place_of(terms.kind, element, old) end
        return old
    end
    for i = 1, #set, 2 do
        local old = take_out(set[i], set[i + 1])
        added, differs, size = added + (old and 0 or 1), differs or old ~= set[i + 1], size + #set[i] + #set[i + 1]
    end
    for _, element in ipairs(names) do
        if take_out(element) then removed[#removed + 1], differs = element, true end
    end
    return added, differs, size, removed, ended
end

local function held_count() return present and call('HLEN', FIELDS .. name()) or 0 end

local function arguments(from, count)
    local list = count > 0 and {} or NOTHING
    for i = 1, count do list[i] = ARGV[from + i - 1] end
    return list
end

-- Loads the item of the write whose arguments begin at this place. Returns its record, and the answer if the write may not go on.
local function admit(given_terms, at)
    terms, key, owner_key = given_terms, ARGV[at + 1], ARGV[at + 2]
    local held = call('HMGET', key, 'kind', 'version', 'expires', 'size', 'role', 'epoch', 'tracked', 'reserved')
    local refused = refusal(held[5] or 'INHERIT', held[6] or '0', not held[1])
    if refused then return held, refused end
    if held[8] then
        local holder, reserved_until = string.match(held[8], '(.*) (.*)')
        if holder ~= '0' and holder ~= terms.holder and compare(reserved_until, now) > 0 then return held, 'RESERVED' end
    end
    held_version, held_size = held[2] or floor or '0', tonumber(held[4] or '0')
    if held[5] == 'PREPARED' then
        -- The epoch that the write carries proves the commit.
        call('HSET', key, 'role', 'OWNER')
    end
    present = held[1] and (not held[3] or compare(held[3], now) > 0)
    expires = present and held[3] or ''
    if terms.if_version and (terms.if_version ~= held_version or terms.presence == (present and '0' or '1')) then
        return held, unchanged('NOT_PERFORMED')
    end
    if logs_all and (terms.kind == 'LIST' or terms.kind == 'SET' or terms.kind == 'ZSET') then return held, unchanged('NOT_UPGRADED') end
    return held
end

-- Returns the answer of core.store.JointWrites.check. It raises the error of a full Redis for a write that may need memory.
local function check(given_terms, at)
    local _, answer = admit(given_terms, at)
    if not answer and terms.mutation ~= 'DELETE' and (terms.mutation ~= 'PATCH' or terms.fields > 0) and terms.mutation ~= 'EXPIRE' then
        require_memory(true)
        require_memory(false)
    end
    return answer or '+AMOUNT ' .. held_version .. ' 0 ' .. expires .. ' 0'
end

-- Follows a write that was accepted, and keeps the reservation and the tie of a key that has a record. Neither is worth failing for.
local function note_sharing(given_terms, at, is_conflict)
    local item = ARGV[at + 1]
    local version, reserved, tied_until = unpack(call('HMGET', item, 'version', 'reserved', 'tied_until'))
    if not version then return end
    local holder, reserved_until = string.match(reserved or '0 0', '(.*) (.*)')
    local is_own = holder == given_terms.holder
    if is_conflict and given_terms.holder and (is_own or compare(reserved_until, now) <= 0) then
        redis.pcall('HSET', item, 'reserved', given_terms.holder .. ' ' .. add(now, given_terms.reserved_millis))
    elseif is_own then
        redis.pcall('HSET', item, 'reserved', '0 ' .. add(now, '50'))
    end
    if given_terms.ties and not is_conflict and tied_until ~= now and tonumber(tied_until or '0') <= now + 43200000 then
        redis.pcall('HSET', item, 'tied_until', tied_until and add(now, '86400000') or now)
    end
end

-- Does the write whose arguments begin at this place, and returns its answer.
local function apply(given_terms, at)
    local held, answer = admit(given_terms, at)
    if answer then return answer end
    if terms.expiry == 'AFTER' then terms.expiry, terms.expires_at = 'AT', add(now, terms.expires_at) end
    local mutation, expiry, expires_at, condition, flag = terms.mutation, terms.expiry, terms.expires_at, terms.condition, terms.flag
    local new_value = ARGV[at + 3]
    local held_kind, held_expires, role = held[1] or nil, held[3] or '', held[5] or 'INHERIT'
    local kind = present and held_kind or nil
    if is_wrong_type(mutation, kind) then return unchanged('WRONG_TYPE') end

    local value = ''
    if kind == 'STRING' and (flag or mutation == 'ADD' or mutation == 'APPEND') then value = call('HGET', key, 'value') end
    local previous = flag and (present and 'TEXT' or 'NONE') or nil
    local reply, amount, text = nil, nil, flag and value or nil
    -- What to do: 'string' and 'collection' replace the value, 'elements' changes some, 'expiry' none, 'delete' all of it.
    local action, after, size, removed, ended, added = nil, nil, held_size, NOTHING, NOTHING, 0
    local set = arguments(at + 4, terms.fields)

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
            action, size = 'collection', 0
            for _, part in ipairs(set) do size = size + #part end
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
    else
        local names, differs = arguments(at + 4 + terms.fields, terms.names), false
        if mutation == 'HASH_ADD' then
            local total, failure = add(present and call('HGET', FIELDS .. name(), names[1]) or '0', terms.delta)
            if not total then return unchanged(failure) end
            amount, set, names = total, {names[1], total}, NOTHING
        end
        added, differs, size, removed, ended = compare_elements(set, names)
        reply, amount = 'AMOUNT', amount or tostring(added + #removed)
        if terms.kind == '' then
            action = present and condition == 'ALWAYS' and 'expiry' or nil
        elseif condition == 'NEVER' and added > 0 or condition ~= 'NEVER' and differs or condition == 'ALWAYS' and #set > 0 then
            action = #set == 0 and held_count() == #removed and 'delete' or 'elements'
        end
        if action and expiry == 'AT' and compare(expires_at, now) <= 0 then
            action = present and 'delete' or nil
        elseif action and expiry ~= 'KEEP' then
            expires = expiry == 'AT' and expires_at or ''
        end
    end
    if not action then return unchanged(reply, amount, text) end
    -- All elements but one take a byte, so those of a smaller collection need not be counted.
    local before = size >= MAX_ELEMENTS and #set > 0 and held_count()
    if action ~= 'delete' and action ~= 'expiry'
        and (size > limit or (before and (action == 'collection' and #set / 2 or before + added - #removed) > math.max(MAX_ELEMENTS, before))) then
        expires = present and held_expires or ''
        return unchanged('TOO_LARGE')
    end

    -- From here on nothing may fail: a script is not rolled back.
    require_memory(action == 'delete' or action == 'expiry' or (#removed > 0 and #set == 0))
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
        kind = terms.kind
        call('HSET', key, 'version', version, 'size', string.format('%d', size), 'kind', kind)
        if held_kind == 'STRING' then call('HDEL', key, 'value') end
    end
    if present and action == 'elements' then
        call_in_parts('HDEL', FIELDS .. name(), removed)
        call_in_parts('ZREM', PLACES .. name(), ended)
    elseif held_kind and held_kind ~= 'STRING' and action ~= 'expiry' then
        call('UNLINK', FIELDS .. name(), PLACES .. name())
    end
    if action == 'elements' or action == 'collection' then put_elements(name(), kind, set) end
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
