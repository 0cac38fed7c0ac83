-- Writes of clients in one step, in their order. Each gets an answer. Once a write of an item is refused or fails, the later ones of that item are not done and
-- get the same answer. Neither is a write done that follows one which was not accepted.
-- The arguments of the whole batch come first; see mutation.lua. Each write then has five: its terms, customer, item, operation and string.
-- The names and values of its fields follow, as many as its terms say.
local is_late = compare(now, deadline) > 0
local answers, stopped, terms_by_text, at = {}, {}, {}, 5
local is_accepted, fullness = true, nil
local FREES = {DELETE = true, EXPIRE = true, HASH_REMOVE = true}
-- A full Redis refuses nothing more once a script has deleted something. So if one write follows another, a command that changes nothing asks first.
while at <= #ARGV do
    local terms = terms_by_text[ARGV[at]] or parse_terms(ARGV[at])
    terms_by_text[ARGV[at]] = terms
    if terms.follows and not fullness then fullness = redis.pcall('ZADD', 'fs:never', 'XX', '0', '') end
    at = at + 5 + terms.fields
end
at = 5
while at <= #ARGV do
    local terms = terms_by_text[ARGV[at]]
    local name = ARGV[at + 1] .. ':' .. ARGV[at + 2]
    local done, answer = true, is_late and {'LATE'} or stopped[name]
    local is_skipped = terms.follows and not is_accepted
    if is_skipped then
        answer = {'SKIPPED'}
    elseif not answer and terms.follows and type(fullness) == 'table' and not FREES[terms.mutation] then
        answer = {'FAILED', fullness.err}
    elseif not answer then
        done, answer = pcall(apply, terms, at, name)
    end
    if not done then answer = {'FAILED', type(answer) == 'table' and answer.err or tostring(answer)} end
    is_accepted = answer[1] == 'DONE' or answer[1] == 'ACCEPTED'
    if not is_accepted and not is_skipped then stopped[name] = answer end
    answers[#answers + 1] = answer
    at = at + 5 + terms.fields
end
finish_batch()
return answers
