-- One command of an executor: core.store.CommandRules, to the letter. A script runs alone, so nothing is in flight.
-- A freeze answers the copy unless that is larger than most, in bytes.
local customer, item, self, rule_epoch, rule_home = ARGV[1], ARGV[2], ARGV[3], ARGV[4], ARGV[5]
local command, epoch, claim, successor, as_of = ARGV[6], ARGV[7], ARGV[8], ARGV[9], ARGV[10]
local version, kind, value, size, expires = ARGV[11], ARGV[12], ARGV[13], tonumber(ARGV[14]), ARGV[15]
local carries = ARGV[14] ~= '' -- a copy
local most = tonumber(ARGV[16]) -- the names and values of fields follow

local key = item_key(customer, item)
local held = load(customer, item)
local owns, own_epoch = held.role == 'OWNER', held.epoch
if held.role == 'INHERIT' then
    local home, home_epoch = home_of(redis.call('HMGET', customer_key(customer), 'home', 'epoch'), self)
    if not home and redis.call('HGET', META, 'rule_epoch') ~= rule_epoch then return {'RULE'} end
    owns, own_epoch = (home or rule_home) == self, home_epoch or rule_epoch
end
local function answer(outcome, version_held)
    return {outcome, held.role, held.epoch, held.fence_epoch, held.fence_claim, held.closed, held.inherited,
        held.successor, version_held}
end

local closes = command == 'THAW' or command == 'DROP'
local order = compare(epoch, held.fence_epoch)
local same = order == 0
if order < 0 or epoch == '0'
    or (order > 0 and (command == 'FREEZE' or command == 'INSTALL_SHADOW') and is_past('moves', epoch))
    or (same and (compare(claim, held.fence_claim) < 0 or (held.closed == '1' and not closes))) then
    return answer('REFUSED', held.version)
end

local role = held.role
local frozen = role == 'FROZEN'
local released = role == 'RELEASED' and held.epoch == epoch
local done, takes, deletes, logs = false, false, false, false
local function become(new_role, new_epoch, inherited, new_successor)
    done = true
    held.role, held.epoch, held.inherited, held.successor = new_role, new_epoch, inherited or '0', new_successor or ''
end
if command == 'INSTALL_SHADOW' then
    if role == 'PREPARED' and held.epoch == epoch then
        done = true
    elseif role == 'RELEASED' or role == 'SHADOW' or role == 'PREPARED'
        or (role == 'INHERIT' and not (owns and held.version ~= '0')) then
        become('SHADOW', held.epoch)
        takes = compare(version, held.version) > 0
    end
elseif command == 'FREEZE' then
    if frozen or released then
        done = same or released
    elseif owns and compare(epoch, own_epoch) > 0 then
        become('FROZEN', own_epoch, role == 'INHERIT' and '1' or '0')
        logs = true
    end
elseif command == 'PREPARE' then
    -- Without a copy the store has to hold the final version already.
    local ahead = compare(version, held.version)
    if role == 'SHADOW' and same and (ahead == 0 or (carries and ahead > 0)) then
        become('PREPARED', epoch)
        takes = carries
    else
        done = (role == 'PREPARED' or role == 'OWNER') and held.epoch == epoch
    end
elseif command == 'ACTIVATE' then
    if (role == 'PREPARED' or role == 'OWNER') and held.epoch == epoch then become('OWNER', epoch) end
elseif command == 'RELEASE' then
    if frozen and same then become('RELEASED', epoch, '0', successor) else done = released end
elseif command == 'DELETE_RELEASED' then
    done, deletes = released, released
elseif command == 'THAW' then
    if frozen and same then
        become(held.inherited == '1' and 'INHERIT' or 'OWNER', held.epoch)
    else
        done = not frozen
    end
elseif command == 'DROP' then
    if (role == 'SHADOW' or role == 'PREPARED') and same then
        become('RELEASED', held.epoch)
        deletes = true
    end
    done = true
end
if not done then return answer('REFUSED', held.version) end

-- Redis refuses a script when memory is used up only at its first write, and only if that one needs memory: a full store takes
-- no new copy, but a migration that froze its item must come to its end.
if takes and command == 'INSTALL_SHADOW' then redis.call('HSET', key, 'fence_epoch', epoch) end
redis.call('HDEL', key, same and '' or 'shadow_reads')
held.fence_epoch, held.fence_claim, held.closed = epoch, claim, closes and '1' or '0'
redis.call('HSET', key, 'role', held.role, 'epoch', held.epoch, 'fence_epoch', epoch, 'fence_claim', claim,
    'closed', held.closed, 'inherited', held.inherited, 'successor', held.successor)
if command == 'INSTALL_SHADOW' and compare(as_of, redis.call('HGET', key, 'shadow_as_of') or '0') > 0 then
    redis.call('HSET', key, 'shadow_as_of', as_of)
end
local version_held = held.version
if takes or deletes then
    redis.call('UNLINK', element_keys(customer, item))
    redis.call('HDEL', key, 'kind', 'value', 'expires', 'size', 'version')
    version_held = '0'
end
if deletes then
    count(held, nil, 0)
    -- It stays in the customer's list: a customer whose items were here is not assigned to another home.
    redis.call('HDEL', key, 'shadow_as_of')
elseif takes then
    version_held = version
    count(held, kind ~= '' and kind or nil, size)
    redis.call('HSET', key, 'version', version, 'size', ARGV[14])
    if kind ~= '' then redis.call('HSET', key, 'kind', kind) end
    if kind == 'STRING' then redis.call('HSET', key, 'value', value) end
    if expires ~= '' then redis.call('HSET', key, 'expires', expires) end
    local fields = {}
    for i = 17, #ARGV do fields[i - 16] = ARGV[i] end
    put_elements(customer .. ':' .. item, kind, fields)
    redis.call('ZADD', list_key(customer), 0, item)
end
if logs then log('FREEZE', customer, item, held.epoch, version_held) end
local reply = answer('DONE', version_held)
if command == 'FREEZE' and held.size > most then
    reply[#reply + 1] = 'LARGE'
elseif command == 'FREEZE' then
    for _, part in ipairs(content(customer, item, held)) do reply[#reply + 1] = part end
end
return reply
