-- Applies core.store.ReceiptRules.afterInquiry. Returns the time, the incarnation and the receipt, which has no answers if it cancels its batch.
local receipt, number, kept_until = ARGV[1], ARGV[2], ARGV[3]
local held = redis.call('HMGET', receipt, 'number', 'answers', 'texts')
if compare(number, held[1] or '0') > 0 then
    held = {number, false, false}
    -- The first write frees memory, so a Redis that is full runs this script too.
    redis.call('DEL', receipt)
    redis.call('HSET', receipt, 'number', number)
    redis.call('ZADD', RECEIPTS, kept_until, receipt)
end
return {now_millis(), incarnation, held[1], held[2], held[3]}
