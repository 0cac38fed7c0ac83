-- Answers the probes of core.store.Probe, whose words partitions.codec.FlatProbes describes. A name or a bound has a letter before it, and a span without an end has
-- the empty bound.

-- Returns the ranks of a span, the second one exclusive.
local function ranks_of(id, from, to)
    local first = redis.call('ZLEXCOUNT', PLACES .. id, '-', from)
    return first, math.max(first, redis.call('ZLEXCOUNT', PLACES .. id, '-', to == '' and '+' or to))
end

local function slice(id, kind, at)
    local first, last = ranks_of(id, ARGV[at + 1], ARGV[at + 2])
    local offset, found = tonumber(ARGV[at + 3]), {}
    local count = math.min(tonumber(ARGV[at + 4]), last - first - offset)
    if count <= 0 then return found end
    local is_descending = ARGV[at] == 'D'
    local from = is_descending and last - offset - count or first + offset
    local places = redis.call('ZRANGE', PLACES .. id, from, from + count - 1)
    for i = 1, count do
        local place = places[is_descending and count + 1 - i or i]
        found[2 * i - 1] = kind == 'ZSET' and string.sub(place, 9) or place
        found[2 * i] = kind == 'ZSET' and string.sub(place, 1, 8) or redis.call('HGET', FIELDS .. id, place)
    end
    return found
end

-- The caller's driver holds each name and each value in an array of its own.
local function weight_of(parts)
    local bytes = 0
    for _, part in ipairs(parts) do bytes = bytes + #part + 24 end
    return bytes
end

-- Returns the answers to the probes in these arguments, each a count or the names and values in turn, and their weight. It is nil if the whole value is lighter.
local function answer_probes(id, kind, at, last, whole_weight)
    local answers, weight = {}, 0
    while at <= last do
        local answer
        if ARGV[at] == 'N' then
            local name = string.sub(ARGV[at + 1], 2)
            local value = redis.call('HGET', FIELDS .. id, name)
            answer, at = value and {name, value} or {}, at + 2
        elseif ARGV[at] == 'C' then
            local first, after = ranks_of(id, ARGV[at + 1], ARGV[at + 2])
            answer, at = after - first, at + 3
        else
            answer, at = slice(id, kind, at), at + 5
        end
        answers[#answers + 1] = answer
        weight = weight + (type(answer) == 'table' and weight_of(answer) or 0)
        if weight > whole_weight then return nil end
    end
    return answers, weight
end

-- Returns the kind and all elements of a collection, or its kind, the answers, its count and its size; and the weight of that. The limit is Probe.MAX_WHOLE_BYTES.
local function read_elements(key, kind, at, last)
    local id = string.sub(key, #ITEM + 1)
    local size = at and tonumber(redis.call('HGET', key, 'size'))
    if size and size > 2048 then
        local count = redis.call('HLEN', FIELDS .. id)
        local answers, weight = answer_probes(id, kind, at, last, size + 48 * count)
        if answers then return {kind, answers, count, size}, weight end
    end
    local all = redis.call('HGETALL', FIELDS .. id)
    return {kind, all}, weight_of(all)
end
