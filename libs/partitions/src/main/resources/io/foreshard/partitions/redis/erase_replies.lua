-- Empties those of these receipts whose answers hold data of the customer, and returns their number.
local named, erased = '\255' .. ARGV[1] .. '\255', 0
continue_when_full()
for i = 2, #ARGV do
    if string.find(redis.call('HGET', ARGV[i], 'customers') or '', named, 1, true) then
        redis.call('HSET', ARGV[i], 'answers', '', 'texts', '', 'customers', '')
        erased = erased + 1
    end
end
return erased
