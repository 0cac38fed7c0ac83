-- How collections are kept. The column fields of a small one is an object of hexadecimal names and values. That of a large one is the array [id, count], and its
-- elements are the rows of foreshard.element with that id. The caller holds the item's lock, or reads in the item's snapshot.

CREATE OR REPLACE FUNCTION foreshard.collection_of(p_fields jsonb) RETURNS uuid LANGUAGE sql IMMUTABLE AS $$
    SELECT (p_fields ->> 0)::uuid
$$;

CREATE OR REPLACE FUNCTION foreshard.element_key(p_name bytea) RETURNS bytea LANGUAGE sql IMMUTABLE AS $$
    SELECT CASE WHEN length(p_name) <= 256 THEN p_name ELSE substr(p_name, 1, 256) || sha256(p_name) END
$$;

-- See core.store.ItemValue.Type.placeOf. A hash needs no order.
CREATE OR REPLACE FUNCTION foreshard.element_place(p_kind text, p_name bytea, p_value bytea) RETURNS bytea LANGUAGE sql IMMUTABLE AS $$
    SELECT CASE p_kind WHEN 'HASH' THEN NULL WHEN 'ZSET' THEN p_value || p_name ELSE p_name END
$$;

CREATE OR REPLACE FUNCTION foreshard.packed_element(p_name bytea, p_value bytea) RETURNS bytea LANGUAGE sql IMMUTABLE AS $$
    SELECT int4send(length(p_name)) || p_name || int4send(length(p_value)) || p_value
$$;

CREATE OR REPLACE FUNCTION foreshard.element_count(p_fields jsonb) RETURNS bigint LANGUAGE plpgsql IMMUTABLE AS $$
BEGIN
    IF jsonb_typeof(p_fields) = 'array' THEN
        RETURN p_fields ->> 1;
    END IF;
    RETURN (SELECT count(*) FROM jsonb_object_keys(p_fields));
END
$$;

-- Returns the hexadecimal value, or null.
CREATE OR REPLACE FUNCTION foreshard.element_value(p_fields jsonb, p_name text) RETURNS text LANGUAGE plpgsql STABLE AS $$
BEGIN
    IF jsonb_typeof(p_fields) = 'array' THEN
        RETURN (SELECT encode(e.value, 'hex') FROM foreshard.element e
            WHERE e.collection = foreshard.collection_of(p_fields) AND e.key = foreshard.element_key(decode(p_name, 'hex')));
    END IF;
    RETURN p_fields ->> p_name;
END
$$;

CREATE OR REPLACE FUNCTION foreshard.put_elements(p_collection uuid, p_kind text, p_elements jsonb) RETURNS bigint LANGUAGE plpgsql AS $$
DECLARE
    v_count bigint;
BEGIN
    INSERT INTO foreshard.element AS e
    SELECT p_collection, foreshard.element_key(d.name), substr(foreshard.element_place(p_kind, d.name, d.value), 1, 256), d.name, d.value
    FROM (SELECT decode(key, 'hex') AS name, decode(value, 'hex') AS value FROM jsonb_each_text(p_elements) WHERE value IS NOT NULL OFFSET 0) d
    ON CONFLICT (collection, key) DO UPDATE SET place = excluded.place, value = excluded.value WHERE e.value <> excluded.value;
    GET DIAGNOSTICS v_count = ROW_COUNT;
    RETURN v_count;
END
$$;

-- Returns the column fields for a whole collection, which the caller must store. The limit is core.store.Probe.MAX_WHOLE_BYTES.
-- Release 0.6 reads only that column, and may run for as long as this table of its own exists.
CREATE OR REPLACE FUNCTION foreshard.store_elements(p_kind text, p_elements jsonb, p_size bigint) RETURNS jsonb LANGUAGE plpgsql STRICT AS $$
DECLARE
    v_collection uuid;
BEGIN
    IF p_size <= 2048 OR to_regclass('foreshard.operation') IS NOT NULL THEN
        RETURN p_elements;
    END IF;
    v_collection := gen_random_uuid();
    RETURN jsonb_build_array(v_collection, foreshard.put_elements(v_collection, p_kind, p_elements));
END
$$;

-- Applies core.store.ElementRules.patch. In the patch, the value null removes an element. The caller must store the new fields if they have changed; they are
-- null without elements.
CREATE OR REPLACE FUNCTION foreshard.patch_elements(
    p_kind text, p_patch jsonb, p_overwrite text, p_size_limit bigint, p_count_limit bigint,
    INOUT fields jsonb, INOUT size bigint, OUT amount bigint, OUT changed boolean, OUT is_too_large boolean)
LANGUAGE plpgsql AS $$
DECLARE
    v_collection uuid;
    v_added bigint;
    v_removed bigint;
    v_growth bigint;
    v_count bigint;
BEGIN
    -- The concatenation unpacks a long value once, where each look-up would do it again.
    fields := CASE jsonb_typeof(fields) WHEN 'array' THEN fields ELSE coalesce(fields || '{}', '{}') END;
    v_collection := foreshard.collection_of(fields);
    SELECT count(*) FILTER (WHERE before IS NULL AND after IS NOT NULL), count(*) FILTER (WHERE before IS NOT NULL AND after IS NULL),
        bool_or(before IS DISTINCT FROM after), sum(coalesce(length(name) + length(after), 0) - coalesce(length(name) + length(before), 0)) / 2
    INTO v_added, v_removed, changed, v_growth
    FROM (SELECT key AS name, value AS after, foreshard.element_value(fields, key) AS before FROM jsonb_each_text(p_patch) OFFSET 0) d;
    amount := v_added + v_removed;
    changed := CASE p_overwrite WHEN 'NEVER' THEN v_added > 0 WHEN 'ALWAYS' THEN changed OR jsonb_strip_nulls(p_patch) <> '{}' ELSE changed END;
    size := size + v_growth;
    -- All elements but one take a byte, so those of a smaller collection need not be counted.
    IF v_collection IS NOT NULL OR size >= p_count_limit THEN
        v_count := foreshard.element_count(fields) + v_added - v_removed;
    END IF;
    is_too_large := changed AND (size > p_size_limit OR (v_added > v_removed AND coalesce(v_count, 0) > p_count_limit));
    IF is_too_large OR NOT changed THEN
        changed := false;
    ELSIF v_collection IS NULL THEN
        fields := foreshard.store_elements(p_kind, nullif(jsonb_strip_nulls(fields || p_patch), '{}'), size);
    ELSIF v_count = 0 THEN
        fields := NULL;
    ELSE
        IF v_removed > 0 THEN
            DELETE FROM foreshard.element e WHERE e.ctid = ANY (ARRAY(
                SELECT (SELECT h.ctid FROM foreshard.element h WHERE h.collection = v_collection AND h.key = foreshard.element_key(decode(d.key, 'hex')))
                FROM jsonb_each_text(p_patch) d WHERE d.value IS NULL));
        END IF;
        PERFORM foreshard.put_elements(v_collection, p_kind, p_patch);
        fields := jsonb_build_array(v_collection, v_count);
    END IF;
END
$$;

-- Answers a slice or a count, whose words partitions.codec.FlatProbes describes. Without sorts and bitmaps, the plan follows the index whatever the statistics say.
CREATE OR REPLACE FUNCTION foreshard.read_span(p_collection uuid, p_kind text, p_words text[]) RETURNS bytea
LANGUAGE plpgsql STABLE SET enable_sort = off SET enable_bitmapscan = off AS $$
DECLARE
    v_from bytea := decode(p_words[2], 'hex');
    v_to bytea := decode(nullif(p_words[3], '-'), 'hex');
    v_first bytea := substr(v_from, 1, 256);
    v_last bytea := coalesce(substr(v_to, 1, 256), decode(repeat('ff', 256), 'hex'));
    v_count integer;
    v_elements bytea;
BEGIN
    IF p_words[1] = 'C' THEN
        SELECT count(*) INTO v_count FROM foreshard.element e, LATERAL (SELECT foreshard.element_place(p_kind, e.name, e.value) AS whole) p
        WHERE e.collection = p_collection AND e.place BETWEEN v_first AND v_last AND p.whole >= v_from AND (v_to IS NULL OR p.whole < v_to);
    ELSIF p_words[1] = 'A' THEN
        SELECT count(*), string_agg(foreshard.packed_element(s.name, s.value), '') INTO v_count, v_elements FROM (
            SELECT e.name, e.value FROM foreshard.element e, LATERAL (SELECT foreshard.element_place(p_kind, e.name, e.value) AS whole) p
            WHERE e.collection = p_collection AND e.place BETWEEN v_first AND v_last AND p.whole >= v_from AND (v_to IS NULL OR p.whole < v_to)
            ORDER BY e.place, p.whole OFFSET p_words[4]::bigint LIMIT p_words[5]::bigint) s;
    ELSE
        SELECT count(*), string_agg(foreshard.packed_element(s.name, s.value), '') INTO v_count, v_elements FROM (
            SELECT e.name, e.value FROM foreshard.element e, LATERAL (SELECT foreshard.element_place(p_kind, e.name, e.value) AS whole) p
            WHERE e.collection = p_collection AND e.place BETWEEN v_first AND v_last AND p.whole >= v_from AND (v_to IS NULL OR p.whole < v_to)
            ORDER BY e.place DESC, p.whole DESC OFFSET p_words[4]::bigint LIMIT p_words[5]::bigint) s;
    END IF;
    RETURN int4send(v_count) || coalesce(v_elements, '');
END
$$;

-- Returns the elements of a large collection as partitions.postgres.PackedElements describes them: the answers to the probes, or all of them if there are no probes
-- or if that is shorter. It is null for a small collection.
CREATE OR REPLACE FUNCTION foreshard.read_elements(p_kind text, p_fields jsonb, p_size bigint, p_probes text) RETURNS bytea LANGUAGE plpgsql STABLE AS $$
DECLARE
    v_collection uuid := foreshard.collection_of(p_fields);
    v_probe text;
    v_answer bytea;
    v_answers bytea[];
    v_left bigint := p_size;
BEGIN
    IF v_collection IS NULL THEN
        RETURN NULL;
    END IF;
    IF p_probes IS NOT NULL AND p_size > 2048 THEN
        FOREACH v_probe IN ARRAY string_to_array(p_probes, ',') LOOP
            IF v_probe LIKE 'N%' THEN
                v_answer := coalesce((SELECT int4send(1) || foreshard.packed_element(e.name, e.value) FROM foreshard.element e
                    WHERE e.collection = v_collection AND e.key = foreshard.element_key(decode(substr(v_probe, 3), 'hex'))), int4send(0));
            ELSE
                v_answer := foreshard.read_span(v_collection, p_kind, string_to_array(v_probe, ' '));
            END IF;
            v_answers := v_answers || v_answer;
            v_left := v_left - length(v_answer);
            EXIT WHEN v_left < 0;
        END LOOP;
        IF v_left >= 0 THEN
            RETURN 'E'::bytea || int4send((p_fields ->> 1)::integer)
                || CASE cardinality(v_answers) WHEN 1 THEN v_answer ELSE coalesce((SELECT string_agg(a, '') FROM unnest(v_answers) a), '') END;
        END IF;
    END IF;
    RETURN 'W'::bytea || int4send((p_fields ->> 1)::integer) || (SELECT string_agg(foreshard.packed_element(s.name, s.value), '')
        FROM (SELECT e.name, e.value FROM foreshard.element e WHERE e.collection = v_collection ORDER BY e.key) s);
END
$$;

-- The elements go with the value, whichever statement deletes, replaces, erases or sweeps it.
CREATE OR REPLACE FUNCTION foreshard.drop_elements() RETURNS trigger LANGUAGE plpgsql AS $$
BEGIN
    DELETE FROM foreshard.element e WHERE e.collection = foreshard.collection_of(OLD.fields);
    RETURN NULL;
END
$$;

DO $$
BEGIN
    IF NOT EXISTS (SELECT FROM pg_trigger WHERE tgrelid = 'foreshard.item'::regclass AND tgname = 'elements_of_deleted') THEN
        CREATE TRIGGER elements_of_deleted AFTER DELETE ON foreshard.item FOR EACH ROW
        WHEN (OLD.fields ->> 0 IS NOT NULL) EXECUTE FUNCTION foreshard.drop_elements();
        CREATE TRIGGER elements_of_replaced AFTER UPDATE OF fields ON foreshard.item FOR EACH ROW
        WHEN (OLD.fields ->> 0 <> coalesce(NEW.fields ->> 0, '')) EXECUTE FUNCTION foreshard.drop_elements();
    END IF;
END
$$;
