-- The one rule for whether two partitions can give out the same id, and how far a sequence may be advanced. Moves call it as a function, and commands
-- run it as a query, also before anything is installed. Its parameter holds a result of sequences() under "here", and one under "there".
--
-- partner     the sequence there that fills one of the same columns. The name decides if one of the two lists no columns.
-- verdict     RANGES: each counts in numbers of its own. REMAINDERS: they count through the same numbers and never meet.
--             DOUBTFUL: the remainders differ, which does not help if the application takes a block of ids for each number. OVERLAP: nothing parts them.
--             UNPROVEN_RANGES: the starts declare ranges, and one stands outside its own but away from the other. It may have been set there on purpose.
--             UNKNOWN: one cannot be read. Commands leave such sequences out of the parameter.
-- block_use   whether the application takes such blocks: UNLIKELY, POSSIBLE or LIKELY. 16 is Foreshard's own step, and 50 is the default of JPA.
-- is_copy     whether the sequence here stands unused where the other one began, as it does after a dump of the schema.
-- follows     whether a move advances the sequence here to the position there.
-- boundary    the last number before those of the other partition, if they lie ahead. Without ranges it is a guess: halfway to the other's position.
WITH side AS (
    SELECT p.key AS side, e.key AS name, s.*, n.next, o.origin, least(o.origin, n.next) AS low, greatest(o.origin, n.next) AS high,
        numrange(CASE WHEN s.increment > 0 THEN o.origin ELSE s.min END, CASE WHEN s.increment > 0 THEN s.max ELSE o.origin END, '[]') AS reach
    FROM jsonb_each($1) p, jsonb_each(p.value) e,
        jsonb_to_record(e.value) s (start numeric, increment numeric, min numeric, max numeric, last numeric, used boolean,
            is_free boolean, is_unique boolean, comment text, columns text[], is_readable boolean),
        LATERAL (SELECT greatest(s.min, least(s.max, s.last + s.increment * s.used::integer))) n (next),
        -- A sequence may have given any number between its origin and its position. START WITH does not move it, so a start counts only once it is reached.
        LATERAL (SELECT CASE WHEN (n.next - s.start) * s.increment >= 0 THEN s.start WHEN s.increment > 0 THEN s.min ELSE s.max END) o (origin)
), partners (name, partner) AS (
    -- Several sequences can fill one column. Those that do so under the same name in both partitions are compared only with their namesakes.
    SELECT h.name, t.name FROM (
        SELECT array_agg(name) FILTER (WHERE side = 'here'), array_agg(name) FILTER (WHERE side = 'there') FROM side, unnest(columns) filled GROUP BY filled) c (here, there),
        unnest(c.here) h (name), unnest(c.there) t (name)
    WHERE h.name = t.name OR h.name <> ALL (c.there) AND t.name <> ALL (c.here)
    UNION
    SELECT name, name FROM side WHERE coalesce(columns, '{}') = '{}'
), pair AS (
    SELECT a.name, b.name AS partner, (a.is_readable AND b.is_readable) IS NOT FALSE AS is_readable,
        (a.high < b.low OR b.high < a.low) AND (NOT a.reach && b.reach OR abs(a.origin - b.origin) >= 1e8) AS has_ranges,
        (a.last - b.last) % gcd(a.increment, b.increment) <> 0 AS has_remainders,
        concat(a.comment, b.comment) ILIKE '%one id per number%' OR abs(a.increment) IN (1, 16) AND abs(b.increment) IN (1, 16) AS gives_single_ids,
        50 IN (a.increment, b.increment) AS has_jpa_step, a.is_free,
        -- A separation shows even without its comment: it sets a sequence above 10,000 and gives out the lowest remainders. Users choose neighbouring starts.
        a.increment = b.increment AND (least(a.last, b.last) > 1e4 AND greatest(a.last % a.increment, b.last % b.increment) < 16
            OR abs(a.start - b.start) BETWEEN 1 AND abs(a.increment) - 1) AS looks_separated,
        abs(a.start - b.start) >= 1e8 AS declares_ranges, abs(b.next - a.next) < 1e6 AS is_near,
        a.origin <> a.start AND a.next BETWEEN b.low AND b.high OR b.origin <> b.start AND b.next BETWEEN a.low AND a.high AS lacks_restart,
        NOT a.used AND a.last = b.origin AND a.last <> b.last AS is_copy, NOT b.used AND b.last = a.origin AND a.last <> b.last AS is_copied,
        NOT a.is_unique AND NOT a.is_free AS may_repeat,
        (b.next - a.next) * a.increment > 0 AS is_behind, abs(b.next - a.next) >= 5e7 AS is_far, a.increment * b.increment > 0 AS is_parallel,
        -- The first block of a range can end at its first number.
        CASE WHEN a.increment > 0 THEN greatest(a.next, b.low - abs(b.increment)) ELSE least(a.next, b.high + abs(b.increment)) END AS edge,
        div(a.next + b.next, 2) AS halfway
    FROM partners p JOIN side a ON a.name = p.name AND a.side = 'here' JOIN side b ON b.name = p.partner AND b.side = 'there'
), usage AS (
    -- Remainders in steps of 50 can be deliberate. They are taken for chance only if the application calls the sequence itself and nothing points to a separation.
    SELECT *, CASE WHEN gives_single_ids THEN 'UNLIKELY'
        WHEN has_jpa_step AND (NOT has_remainders OR is_free AND (is_far OR NOT looks_separated)) THEN 'LIKELY' ELSE 'POSSIBLE' END AS block_use
    FROM pair
), judged AS (
    SELECT *, CASE WHEN NOT is_readable THEN 'UNKNOWN'
            WHEN has_ranges THEN 'RANGES'
            WHEN has_remainders AND gives_single_ids AND NOT is_copy AND NOT is_copied THEN 'REMAINDERS'
            WHEN declares_ranges AND NOT is_near AND NOT lacks_restart THEN 'UNPROVEN_RANGES'
            WHEN NOT has_remainders OR is_copy OR is_copied THEN 'OVERLAP' ELSE 'DOUBTFUL' END AS verdict,
        has_remainders AND (gives_single_ids OR block_use = 'POSSIBLE' AND (NOT is_far OR looks_separated AND NOT is_free)) AS interleaves
    FROM usage
)
SELECT name, partner, verdict, block_use, is_copy,
    is_readable AND verdict NOT IN ('RANGES', 'UNPROVEN_RANGES') AND is_parallel AND (interleaves AND NOT is_copy OR may_repeat) AS follows,
    CASE WHEN NOT is_behind THEN NULL WHEN has_ranges THEN edge WHEN verdict = 'UNPROVEN_RANGES' THEN halfway
        WHEN interleaves AND verdict <> 'DOUBTFUL' OR may_repeat AND NOT is_far THEN NULL ELSE halfway END::bigint AS boundary
FROM judged
