-- Functions on the entries of the cache, whose format CacheEntryCodec.java describes.

-- Compares the 16 hexadecimal digits that two texts have from a position on. Lua would compare texts by the server's locale, and its numbers have only 53 bits.
local function is_below(text, other, from)
  local high, other_high = string.sub(text, from, from + 7), string.sub(other, from, from + 7)
  if high ~= other_high then
    return tonumber(high, 16) < tonumber(other_high, 16)
  end
  return tonumber(string.sub(text, from + 8, from + 15), 16) < tonumber(string.sub(other, from + 8, from + 15), 16)
end

-- See core.access.ItemVersion.mayPrecede. It holds both ways for two lives of a key, of which nobody knows here which is the later one.
local function may_precede(version, other)
  return is_below(version, other, 1) or is_below(version, other, 17)
end

-- Drops what is below a state; fills under way have to reach it. If the home is closing, that state itself goes as well.
local function invalidate(key, version, closing, marker_millis)
  local old = redis.call('GETRANGE', key, 0, 65)
  if #old == 66 and string.sub(old, 1, 1) == '1' then
    if closing and not is_below(version, string.sub(old, 19, 34), 1) then
      redis.call('DEL', key)
    elseif not closing and may_precede(string.sub(old, 19, 50), version) then
      local marker = '1L' .. string.sub(old, 3, 18) .. version .. string.rep('0', 16)
      if may_precede(version, string.sub(old, 19, 50)) or redis.pcall('SET', key, marker, 'PX', marker_millis).err then
        redis.call('DEL', key) -- the state is of another life, or Redis is full
      end
    end
  end
end

-- Returns the head of the copy under a key, or nil if there is no copy.
local function head_of(key)
  local head = redis.call('GETRANGE', key, 0, 82)
  if #head < 83 or string.sub(head, 1, 2) ~= '1C' then
    return nil
  end
  local kept_until, expiry = struct.unpack('>i8i8', head, 67)
  return {
    version = string.sub(head, 19, 50),
    as_of = tonumber(string.sub(head, 51, 66), 16),
    kept_until = kept_until,
    expiry = expiry,
  }
end

local function set_times(key, as_of, kept_until)
  redis.call('SETRANGE', key, 50, string.format('%016x', as_of) .. struct.pack('>i8', kept_until))
end

-- A demoted server misses invalidations, and shows its role only by refusing a write. The key is CachedCopies.NEVER.
local function require_primary()
  redis.call('DEL', 'fsc:#never')
end
