-- Writes of clients in one step, in their order. Each gets an answer. Once a write of an item is refused or fails, the later ones of that item are not done and
-- get the same answer. The arguments of the whole batch come first; see mutation.lua. Each write then has five: its terms, customer, item, operation and string.
-- The names and values of its fields follow, as many as its terms say.
local is_late = compare(now, deadline) > 0
local answers, stopped, terms_by_text, at = {}, {}, {}, 5
while at <= #ARGV do
    local terms = terms_by_text[ARGV[at]] or parse_terms(ARGV[at])
    terms_by_text[ARGV[at]] = terms
    local name = ARGV[at + 1] .. ':' .. ARGV[at + 2]
    local done, answer = true, is_late and {'LATE'} or stopped[name]
    if not answer then done, answer = pcall(apply, terms, at, name) end
    if not done then answer = {'FAILED', type(answer) == 'table' and answer.err or tostring(answer)} end
    if answer[1] ~= 'DONE' and answer[1] ~= 'ACCEPTED' then stopped[name] = answer end
    answers[#answers + 1] = answer
    at = at + 5 + terms.fields
end
finish_batch()
return answers
