-- The index of a region's standing copies. StandingIndex.java describes its keys and each operation.
-- KEYS: the five keys of the index, then items. ARGV: the operation, the clock (ms), the lifetime (ms), the budget (bytes), then the operation's arguments.
local FAR, NEAR, DUE, INFO, PROGRESS = unpack(KEYS, 1, 5)
local items = {unpack(KEYS, 6)}
local now, lifetime, budget = tonumber(ARGV[2]), tonumber(ARGV[3]), tonumber(ARGV[4])

local TOTAL = 'bytes'
local ENTRY_BYTES, NAMES_PER_ENTRY = 350, 4
local MAX_REMOVALS = 1000
local SOON_MILLIS = 1000
local CLOCK_MARGIN_MILLIS = 500

local consumed = 4
local function argument()
  consumed = consumed + 1
  return ARGV[consumed]
end

-- Returns the entry of each item, or false for one that has none.
local function infos_of(keys)
  local infos = redis.call('HMGET', INFO, unpack(keys))
  for i, text in ipairs(infos) do
    local bytes, refreshes, not_before = string.match(text or '', '(%d+) (%d+) (%d+)')
    infos[i] = bytes ~= nil and {bytes = tonumber(bytes), refreshes = tonumber(refreshes), not_before = tonumber(not_before)}
  end
  return infos
end

local function info_of(key)
  return infos_of({key})[1]
end

local function entry_bytes(key)
  return ENTRY_BYTES + NAMES_PER_ENTRY * #key
end

local function last_use(key)
  return tonumber(redis.call('ZSCORE', FAR, key) or redis.call('ZSCORE', NEAR, key))
end

-- Removes entries of the index.
local function remove(keys)
  local bytes = 0
  for _, info in ipairs(infos_of(keys)) do bytes = bytes + (info and info.bytes or 0) end
  for _, set in ipairs({FAR, NEAR, DUE}) do redis.call('ZREM', set, unpack(keys)) end
  redis.call('HDEL', INFO, unpack(keys))
  if bytes > 0 then redis.call('HINCRBY', INFO, TOTAL, -bytes) end
end

-- Removes an item from the index. Its copy stays for as long as any other would.
local function forget(key)
  local head = head_of(key)
  if head then redis.call('PEXPIRE', key, math.min(head.kept_until - now, 1e12)) end
  remove({key})
end

-- Writes an item's entry, and lets the copy of a distant item live as long as that. Returns whether there is a copy.
local function keep(key, info, used_at, is_far)
  local head = head_of(key)
  local bytes = entry_bytes(key)
  if head then
    local ends = head.kept_until
    if is_far then
      -- Redis rounds an allocation up by as much as a quarter.
      bytes = bytes + math.floor(1.25 * redis.call('STRLEN', key))
      ends = math.max(ends, math.min(used_at + lifetime, head.expiry))
    end
    redis.call('PEXPIRE', key, math.min(ends - now, 1e12))
  end
  -- One large value must not displace all others.
  if bytes > budget / 8 then
    forget(key)
    return true
  end
  redis.call('ZADD', is_far and FAR or NEAR, used_at, key)
  redis.call('ZREM', is_far and NEAR or FAR, key)
  redis.call('HSET', INFO, key, string.format('%d %d %d', bytes, info.refreshes, info.not_before))
  redis.call('HINCRBY', INFO, TOTAL, bytes - info.bytes)
  return head ~= nil
end

local function make_due(key, info)
  redis.call('ZADD', DUE, math.min(math.max(now, info.not_before), tonumber(redis.call('ZSCORE', DUE, key)) or math.huge), key)
end

local function total_bytes()
  return tonumber(redis.call('HGET', INFO, TOTAL)) or 0
end

-- Items that live in this region have no standing copy, so they are removed together. Returns whether more of them have to go.
local function trim_near()
  local excess, keys = total_bytes() - budget, {}
  local count = math.max(redis.call('ZCOUNT', NEAR, '-inf', now - lifetime), math.ceil(excess / ENTRY_BYTES))
  if count > 0 then keys = redis.call('ZRANGE', NEAR, 0, math.min(count, MAX_REMOVALS) - 1) end
  if #keys > 0 then remove(keys) end
  return #keys == MAX_REMOVALS
end

local function trim_far()
  for _ = 1, MAX_REMOVALS do
    local oldest = redis.call('ZRANGE', FAR, 0, 0, 'WITHSCORES')
    if not oldest[1] or (tonumber(oldest[2]) + lifetime > now and total_bytes() <= budget) then break end
    forget(oldest[1])
  end
end

-- Forgets what has not been used for a lifetime, and the least recently used items beyond the budget. Those that live in this region go first.
local function trim()
  if not trim_near() then trim_far() end
  -- The index ends by itself if no sidecar maintains it any more.
  for i = 1, 5 do redis.call('PEXPIRE', KEYS[i], lifetime) end
end

-- Returns the latest time at which a copy is known to have been current, by the keeper's progress in its change log.
local function current_at(head, log, stream, streams)
  local known = redis.call('HMGET', PROGRESS, 'streams', 'since/' .. stream, 'since/' .. log, 'until/' .. log)
  local since = math.max(tonumber(known[2]) or math.huge, tonumber(known[3]) or math.huge)
  if known[1] == streams and known[4] and head.as_of >= since then
    return math.max(head.as_of, math.min(now, tonumber(known[4])))
  end
  return head.as_of
end

local function count_due()
  return redis.call('ZCOUNT', DUE, '-inf', now + SOON_MILLIS)
end

-- Records that invalidations may have been lost until then.
local function record_loss(until_millis)
  local before = tonumber(redis.call('HGET', PROGRESS, 'missed')) or 0
  redis.call('HSET', PROGRESS, 'missed', string.format('%d', math.max(before, until_millis)))
  return redis.call('PEXPIRE', PROGRESS, lifetime)
end

-- A restart or a failover can bring dropped copies back, and both change the replication id. This fails if the server hides that id, or is full.
local function notice_new_server()
  local server = assert(string.match(redis.call('INFO', 'replication'), 'master_replid:(%x+)'))
  if redis.call('HGET', PROGRESS, 'server') ~= server then
    record_loss(now + CLOCK_MARGIN_MILLIS)
    redis.call('HSET', PROGRESS, 'server', server)
  end
end

local operations = {}

-- Notes uses of items that live in this region.
function operations.note()
  local scores, fields, added = {}, {}, 0
  for i, info in ipairs(infos_of(items)) do
    local key, bytes = items[i], entry_bytes(items[i])
    if info and info.bytes > bytes then
      forget(key) -- it had a standing copy before it came here
      info = false
    end
    added = added + (info and 0 or bytes)
    scores[2 * i - 1], scores[2 * i] = now, key
    fields[2 * i - 1], fields[2 * i] = key, bytes .. ' 0 0'
  end
  redis.call('ZADD', NEAR, unpack(scores))
  redis.call('ZREM', FAR, unpack(items))
  redis.call('HSET', INFO, unpack(fields))
  local total = redis.call('HINCRBY', INFO, TOTAL, added)
  if total > budget or total == added then trim() end
  return 1
end

function operations.use()
  for _, key in ipairs(items) do
    local is_read = argument() == '1'
    local info = info_of(key) or {bytes = 0, refreshes = 0, not_before = 0}
    if is_read then info.refreshes = 0 end
    if not keep(key, info, now, true) then make_due(key, info) end
  end
  trim()
  return 1
end

function operations.confirm()
  local key, head = items[1], head_of(items[1])
  local version, log, stream, streams, kept_until = argument(), argument(), argument(), argument(), tonumber(argument())
  if head and head.version == version then
    head.as_of = current_at(head, log, stream, streams)
    local revives = head.kept_until <= now and kept_until > 0 and redis.call('ZSCORE', FAR, key)
    set_times(key, head.as_of, revives and kept_until or head.kept_until)
    if revives then
      local info = info_of(key)
      info.refreshes = 0
      keep(key, info, now, true)
    end
  end
  return redis.call('GET', key) or ''
end

-- The number of streams is the keeper's, because a sidecar that has started without Kafka cannot know it.
function operations.recall()
  local head, customer_hash = head_of(items[1]), tonumber(argument())
  require_primary()
  if not head then return '' end
  notice_new_server()
  local copy = redis.call('GET', items[1])
  local home = struct.unpack('>i2c0', copy, 84)
  local streams, missed_until = unpack(redis.call('HMGET', PROGRESS, 'streams', 'missed'))
  local stream = customer_hash % (tonumber(streams) or 1)
  local as_of = current_at(head, home .. '/' .. stream, stream, streams)
  if as_of < (tonumber(missed_until) or 0) then return '' end
  return string.sub(copy, 1, 50) .. string.format('%016x', as_of) .. string.sub(copy, 67)
end

function operations.miss()
  return record_loss(tonumber(argument()))
end

-- Returns the next changes among the arguments: those of local items, and those that may need a fetch.
local function logged_changes()
  local near, far = {keys = {}}, {keys = {}}
  for _, key in ipairs(items) do
    local version, closing, is_far = argument(), argument() == '1', argument() == '1'
    local group = (is_far or closing) and far or near
    table.insert(group, {key = key, version = version, closing = closing})
    table.insert(group.keys, key)
  end
  return near, far
end

-- Most items have no copy here, which one command shows for all of them.
local function invalidate_all(changes, marker_millis)
  if #changes > 1 and redis.call('EXISTS', unpack(changes.keys)) == 0 then return end
  for _, change in ipairs(changes) do invalidate(change.key, change.version, change.closing, marker_millis) end
end

function operations.follow()
  local turn, marker_millis = argument(), argument()
  if (redis.call('HGET', PROGRESS, 'turn') or '') ~= turn then return {0, 0} end
  local near, far = logged_changes()
  invalidate_all(near, marker_millis)
  invalidate_all(far, marker_millis)
  for i, info in ipairs(#far > 0 and infos_of(far.keys) or {}) do
    if info and not head_of(far.keys[i]) then make_due(far.keys[i], info) end
  end
  -- The progress comes last, because Redis keeps the writes of a script that fails. It is written in parts, since unpack has a limited stack.
  -- Only the first part can be refused: Redis does not stop a script for lack of memory once it has written.
  for from = consumed + 1, #ARGV, 1000 do
    redis.call('HSET', PROGRESS, unpack(ARGV, from, math.min(from + 999, #ARGV)))
  end
  return {1, count_due()}
end

function operations.take()
  local limit, again_at = argument(), argument()
  trim()
  local reply = {total_bytes(), redis.call('ZCARD', FAR), count_due()}
  for _, key in ipairs(redis.call('ZRANGEBYSCORE', DUE, '-inf', now, 'LIMIT', 0, limit)) do
    local info = info_of(key)
    if info then
      redis.call('ZADD', DUE, again_at, key)
      table.insert(reply, {key, info.bytes, info.refreshes, last_use(key)})
    else
      redis.call('ZREM', DUE, key)
    end
  end
  return reply
end

function operations.settle()
  local not_before = tonumber(argument())
  for _, key in ipairs(items) do
    local outcome, info = argument(), info_of(key)
    if outcome == 'UNWANTED' then
      forget(key)
    elseif info then
      if outcome == 'FETCHED' or outcome == 'FAILED' then info.refreshes = info.refreshes + 1 end
      info.not_before = not_before
      local is_far = outcome == 'FETCHED' or outcome == 'PRESENT' or (outcome ~= 'NEARBY' and redis.call('ZSCORE', FAR, key))
      if keep(key, info, last_use(key), is_far) or outcome == 'NEARBY' or outcome == 'DECLINED' then
        redis.call('ZREM', DUE, key)
      elseif outcome ~= 'FAILED' then
        redis.call('ZADD', DUE, not_before, key) -- it has changed again
      end
    end
  end
  trim()
  return 1
end

-- A Redis with a memory limit may have evicted a part of the index. The frequent operations do no harm then, and leave the check to the others.
local is_frequent = ARGV[1] == 'follow' or ARGV[1] == 'note' or ARGV[1] == 'recall'
if not is_frequent and redis.call('ZCARD', FAR) + redis.call('ZCARD', NEAR) ~= math.max(0, redis.call('HLEN', INFO) - 1) then
  redis.call('UNLINK', FAR, NEAR, DUE, INFO)
end
-- The sooner a new server is noticed, the more copies are proven current afterwards. Only stale reads depend on it.
if ARGV[1] == 'take' or ARGV[1] == 'use' then pcall(notice_new_server) end
return operations[ARGV[1]]()
