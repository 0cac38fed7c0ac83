-- A batch of clients' writes, in their order, with its receipt: see core.store.ReceiptRules. Once a write of an item is refused or fails, the later ones of that
-- item are not done. Neither is a write done that follows one which was not accepted.
-- The arguments of the whole batch come first; see mutation.lua. Each write then has four: its terms, the keys of its item and its customer, and its string.
-- The names and values of its elements follow, and then further names, as many as its terms say.
-- Returns the lines and the strings that partitions.codec.AnswerLines describes, nothing if the batch is too late, or 'UNKNOWN' if only an inquiry can tell.
local deadline, receipt, number, kept_until = ARGV[4], ARGV[5], ARGV[6], ARGV[7]
if compare(now, deadline) > 0 then return {} end
if compare(number, call('HGET', receipt, 'number') or '0') <= 0 then return {'UNKNOWN'} end

local lines, stopped, terms_by_text, at, last, n = {}, {}, {}, 8, #ARGV, 0
local is_accepted, ACCEPTED = true, string.byte('+')

local function terms_at(place)
    local found = terms_by_text[ARGV[place]] or parse_terms(ARGV[place])
    terms_by_text[ARGV[place]] = found
    return found
end

local function attempt(step, terms, place)
    if stopped[ARGV[place + 1]] then return 'SKIPPED' end
    local done, line = pcall(step, terms, place)
    return done and line or 'FAILED ' .. string.gsub(type(line) == 'table' and line.err or tostring(line), '\n', ' ')
end

-- Gives joint writes their lines unless all of them may be applied: see core.store.JointWrites.
local function check_joint(count)
    local checks, verdict, place = {}, nil, at
    for i = 1, count do
        local terms = terms_at(place)
        checks[i], place = attempt(check, terms, place), place + 4 + terms.fields + terms.names
        local word = string.match(checks[i], '^%S*')
        if string.byte(word) ~= ACCEPTED then verdict = 'SKIPPED' elseif word ~= '+AMOUNT' then verdict = verdict or word end
    end
    for i = 1, verdict and count or 0 do
        local line = checks[i]
        lines[n + i] = string.byte(line) ~= ACCEPTED and line or verdict == 'SKIPPED' and verdict or verdict .. string.match(line, ' .*')
    end
end

while at <= last do
    local terms = terms_at(at)
    local is_skipped = terms.follows and not is_accepted
    if terms.joins > 0 and not is_skipped then check_joint(1 + terms.joins) end
    n = n + 1
    local line = lines[n] or is_skipped and 'SKIPPED' or attempt(apply, terms, at)
    is_accepted = string.byte(line) == ACCEPTED
    if not is_accepted then
        stopped[ARGV[at + 1]] = true
    elseif terms.holder or terms.ties then
        note_sharing(terms, at, terms.if_version and string.find(line, '^%+NOT_PERFORMED'))
    end
    lines[n] = line
    at = at + 4 + terms.fields + terms.names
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
