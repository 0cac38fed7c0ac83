-- A batch of clients' writes, in their order, with its receipt: see core.store.ReceiptRules. Once a write of an item is refused or fails, the later ones of that
-- item are not done. Neither is a write done that follows one which was not accepted.
-- The arguments of the whole batch come first; see mutation.lua. Each write then has four: its terms, the keys of its item and its customer, and its string.
-- The names and values of its fields follow, as many as its terms say.
-- Returns the lines and the strings that partitions.codec.AnswerLines describes, nothing if the batch is too late, or 'UNKNOWN' if only an inquiry can tell.
local deadline, receipt, number, kept_until = ARGV[4], ARGV[5], ARGV[6], ARGV[7]
if compare(now, deadline) > 0 then return {} end
if compare(number, call('HGET', receipt, 'number') or '0') <= 0 then return {'UNKNOWN'} end

local lines, stopped, terms_by_text, at, last, n = {}, {}, {}, 8, #ARGV, 0
local is_accepted, ACCEPTED = true, string.byte('+')
while at <= last do
    local terms, key = terms_by_text[ARGV[at]], ARGV[at + 1]
    if not terms then
        terms = parse_terms(ARGV[at])
        terms_by_text[ARGV[at]] = terms
    end
    local done, line = true, (terms.follows and not is_accepted or stopped[key]) and 'SKIPPED'
    if not line then done, line = pcall(apply, terms, at) end
    if not done then line = 'FAILED ' .. string.gsub(type(line) == 'table' and line.err or tostring(line), '\n', ' ') end
    is_accepted = string.byte(line) == ACCEPTED
    if not is_accepted then stopped[key] = true end
    n = n + 1
    lines[n] = line
    at = at + 4 + terms.fields
end

local answers = table.concat(lines, '\n')
local function keep()
    call('HSET', receipt, 'number', number, 'answers', answers, 'texts', table.concat(kept_texts), 'customers', '\255' .. table.concat(customers, '\255') .. '\255')
    call('ZADD', RECEIPTS, kept_until, receipt)
    finish_batch()
end
-- The writes are done by now, and an error would say that they are not.
if has_effect and not pcall(keep) then return {'UNKNOWN'} end
return {answers, table.concat(texts)}
