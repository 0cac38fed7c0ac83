-- One write of a client: core.store.OwnerRules, MutationRules and RememberedReplies, to the letter.
-- For a write that returns a string, delta is the length of the longest one that is remembered.
local customer, item, self, rule_epoch, rule_home = ARGV[1], ARGV[2], ARGV[3], ARGV[4], ARGV[5]
local epoch, operation, limit = ARGV[6], ARGV[7], tonumber(ARGV[8])
local mutation, new_kind, new_value = ARGV[9], ARGV[10], ARGV[11]
local expiry, expires_at, condition, flag, delta = ARGV[12], ARGV[13], ARGV[14], ARGV[15] == '1', ARGV[16]
local only_if_known, if_version = ARGV[17] == '1', ARGV[18]
local must_be_remembered, deadline = ARGV[19] == '1', ARGV[20]
local now = now_millis()
if compare(now, deadline) > 0 then return {'LATE'} end
local list = {}
for i = 21, #ARGV do list[#list + 1] = ARGV[i] end

local key, hash, operations = item_key(customer, item), fields_key(customer, item), operations_key(customer, item)
local held = load(customer, item)
local home, home_epoch = '', ''
local accepts = (held.role == 'OWNER' or held.role == 'PREPARED') and held.epoch == epoch
if held.role == 'INHERIT' then
    home, home_epoch = inherited_home(customer, rule_epoch, rule_home)
    if not home then return {'RULE'} end
    accepts = home == self and home_epoch == epoch
end
if not accepts then
    return {'REFUSED', held.role, held.epoch, held.fence_epoch, held.fence_claim, held.closed, held.inherited,
        held.successor, home, home_epoch}
end
if only_if_known and redis.call('EXISTS', list_key(customer)) == 0 then return {'UNKNOWN_CUSTOMER'} end
if held.version == '0' then held.version = version_floor() end
if held.role == 'PREPARED' then
    -- The epoch that the write carries proves the commit.
    redis.call('HSET', key, 'role', 'OWNER')
end

local present = held.kind and (held.expires == '' or compare(held.expires, now) > 0)
local kind = present and held.kind or nil
local expires = present and held.expires or ''
local function accepted(reply, amount, text, version, repeated)
    return {'ACCEPTED', reply, amount or '0', text or '', version, expires, repeated and '1' or '0'}
end
local function digest(text) return string.format('%.0f', tonumber('0x' .. string.sub(redis.sha1hex(text), 1, 13))) end
local function remember_reply(reply, amount, text, version)
    if reply == 'TEXT' and #text > tonumber(delta) then reply, amount, text = 'AMOUNT', digest(text), nil end
    redis.call('HSET', operations, operation, now .. '|' .. version .. '|' .. reply .. '|' .. (amount or '0') .. '|' .. (text or ''))
    redis.call('ZADD', OPERATIONS, now, operation .. customer .. ':' .. item)
end
local function unchanged(reply, amount, text)
    if must_be_remembered then remember_reply(reply, amount, text, held.version) end
    return accepted(reply, amount, text, held.version)
end
local known = redis.call('HGET', operations, operation)
if known then
    local _, version, reply, amount, text = string.match(known, '^(%d+)|(%d+)|([A-Z_]+)|(%-?%d+)|(.*)$')
    if reply == 'AMOUNT' and flag and mutation ~= 'HASH_PUT' and kind == 'STRING' then
        local value = redis.call('HGET', key, 'value')
        if digest(value) == amount then reply, amount, text = 'TEXT', nil, value end
    end
    return accepted(reply, amount, text, version, true)
end

if if_version ~= '' and if_version ~= held.version then return unchanged('NOT_PERFORMED') end
if expiry == 'AFTER' then expiry, expires_at = 'AT', add(now, expires_at) end
if ((mutation == 'PUT' or mutation == 'DELETE' or mutation == 'EXPIRE') and flag and kind == 'HASH')
    or ((mutation == 'ADD' or mutation == 'APPEND') and kind == 'HASH')
    or (string.sub(mutation, 1, 5) == 'HASH_' and kind == 'STRING') then
    return unchanged('WRONG_TYPE')
end

local value = ''
if kind == 'STRING' and (flag or mutation == 'ADD' or mutation == 'APPEND') then value = redis.call('HGET', key, 'value') end
local previous = flag and (present and 'TEXT' or 'NONE') or nil
local reply, amount, text = nil, nil, flag and value or nil
-- What to do: 'string' and 'hash' replace the value, 'fields' changes some, 'expiry' none, 'delete' all of it.
local action, after, size, set, removed = nil, nil, held.size, {}, {}

local function field_sizes(pairs_list, replaces)
    local total = replaces and 0 or (present and held.size or 0)
    for i = 1, #pairs_list, 2 do
        local old = (not replaces and present) and redis.call('HGET', hash, pairs_list[i]) or false
        total = total + #pairs_list[i + 1] + (old and -#old or #pairs_list[i])
    end
    return total
end

if mutation == 'PUT' then
    if (condition == 'IF_ABSENT' and present) or (condition == 'IF_PRESENT' and not present) then
        return unchanged(previous or 'NOT_PERFORMED', nil, text)
    end
    reply = previous or 'DONE'
    if expiry == 'AT' and compare(expires_at, now) <= 0 then
        action = present and 'delete' or nil
    elseif new_kind == 'STRING' then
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
    local total, failure = add(present and value or '0', delta)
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
        if not present or redis.call('HEXISTS', hash, list[i]) == 0 then added = added + 1 end
    end
    reply, amount = 'AMOUNT', tostring(added)
    if flag and added == 0 then return unchanged(reply, amount) end
    action, set, size, text = 'fields', list, field_sizes(list, false), nil
elseif mutation == 'HASH_REMOVE' then
    size = present and held.size or 0
    for i = 1, #list do
        local old = present and redis.call('HGET', hash, list[i]) or false
        if old then
            removed[#removed + 1] = list[i]
            size = size - #old - #list[i]
        end
    end
    reply, amount = 'AMOUNT', tostring(#removed)
    if #removed == 0 then return unchanged(reply, amount) end
    action = redis.call('HLEN', hash) == #removed and 'delete' or 'fields'
elseif mutation == 'HASH_ADD' then
    local total, failure = add(present and redis.call('HGET', hash, list[1]) or '0', delta)
    if not total then return unchanged(failure) end
    set = {list[1], total}
    reply, amount, action, size = 'AMOUNT', total, 'fields', field_sizes({list[1], total}, false)
end
if not action then return unchanged(reply, amount, text) end
if action ~= 'delete' and action ~= 'expiry' and size > limit then
    expires = present and held.expires or ''
    return unchanged('TOO_LARGE')
end

-- From here on nothing may fail: a script is not rolled back. Every call costs about as much as a whole SET, so none is made that cannot change anything.
-- Redis refuses a script when memory is used up only at its first write, and only if that one needs memory. So only a deletion begins by freeing some.
if #removed > 0 then continue_when_full() end
local version = add(held.version, '1')
if action == 'delete' then
    kind, size, expires = nil, 0, ''
    redis.call('HDEL', key, 'kind', 'value', 'expires')
    redis.call('HSET', key, 'version', version, 'size', '0')
elseif action == 'string' then
    kind = 'STRING'
    redis.call('HSET', key, 'version', version, 'size', tostring(size), 'kind', kind, 'value', after)
elseif action == 'expiry' then
    redis.call('HSET', key, 'version', version)
else
    kind = 'HASH'
    redis.call('HSET', key, 'version', version, 'size', tostring(size), 'kind', kind)
    if held.kind == 'STRING' then redis.call('HDEL', key, 'value') end
end
local keeps_fields = present and (action == 'fields' or action == 'expiry')
if held.kind == 'HASH' and not keeps_fields then redis.call('DEL', hash) end
set_fields(hash, set, 1)
for from = 1, keeps_fields and #removed or 0, 1000 do
    redis.call('HDEL', hash, unpack(removed, from, math.min(from + 999, #removed)))
end
if expires ~= held.expires and kind then
    if expires == '' then redis.call('HDEL', key, 'expires') else redis.call('HSET', key, 'expires', expires) end
end
count(held, kind, size)
redis.call('ZADD', list_key(customer), '0', item)
remember_reply(reply, amount, text, version)
log('WRITE', customer, item, epoch, version)
return accepted(reply, amount, text, version)
