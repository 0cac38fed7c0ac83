-- A page of the log: time, end, floor, the entries of so many sequences, the name of the running server, and the next entry. Users may lack the right to INFO.
local floor = redis.call('HGET', META, 'floor') or '0'
local first = compare(ARGV[1], floor) > 0 and ARGV[1] or floor
local beyond = string.format('%.0f-0', tonumber(first) + tonumber(ARGV[2]))
local entries = redis.call('XRANGE', LOG, first .. '-0', '(' .. beyond)
local info = redis.pcall('INFO', 'server')
local server = type(info) == 'string' and string.match(info, 'run_id:(%x+)') or ''
return {now_millis(), redis.call('GET', SEQUENCE) or '0', floor, entries, server, redis.call('XRANGE', LOG, beyond, '+', 'COUNT', 1)}
