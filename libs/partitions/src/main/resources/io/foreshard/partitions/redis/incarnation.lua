-- The id of the replication changes at a promotion, and that of the run at a start. A server that hides them has one incarnation for ever.
local function info(section, field)
    local text = redis.pcall('INFO', section)
    return type(text) == 'string' and string.match(text, field .. ':(%x+)') or ''
end
local incarnation = info('server', 'run_id') .. '/' .. info('replication', 'master_replid')
