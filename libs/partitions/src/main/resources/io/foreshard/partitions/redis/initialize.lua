-- Takes over the rule if its epoch is higher. Returns what the store holds afterwards.
local partition, schema, rule_epoch, rule_partitions = ARGV[1], ARGV[2], ARGV[3], ARGV[4]
local meta = redis.call('HMGET', META, 'partition', 'schema', 'rule_epoch', 'rule_partitions')
if not meta[1] then
    meta = {partition, schema, rule_epoch, rule_partitions}
    redis.call('HSET', META, 'partition', partition, 'schema', schema, 'rule_epoch', rule_epoch,
        'rule_partitions', rule_partitions, 'lists_complete', '1')
elseif meta[1] == partition and compare(meta[2], schema) <= 0 and compare(rule_epoch, meta[3]) > 0 then
    continue_when_full() -- a sidecar trims only a store that it has initialized
    meta[3], meta[4] = rule_epoch, rule_partitions
    redis.call('HSET', META, 'rule_epoch', rule_epoch, 'rule_partitions', rule_partitions)
end
return meta
