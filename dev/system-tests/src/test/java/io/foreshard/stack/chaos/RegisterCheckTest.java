package io.foreshard.stack.chaos;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.foreshard.stack.chaos.Operation.Kind;
import io.foreshard.stack.chaos.Operation.Result;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

class RegisterCheckTest {

    private static final String KEY = "register-7:0";
    private static final List<Violation.Kind> NOTHING = List.of();

    private final List<Operation> history = new ArrayList<>();

    private void write(Kind kind, String value, boolean changed, long start, long end) {
        history.add(new Operation("c", 1, kind, KEY, value, changed ? 1 : 0, start, end, Result.OK, ""));
    }

    private void failed(Kind kind, String value, Result result, long start, long end) {
        history.add(new Operation("c", 1, kind, KEY, value, 0, start, end, result, "error"));
    }

    private void read(String value, long start, long end) {
        history.add(new Operation("c", 1, Kind.READ_STRICT, KEY, value, 0, start, end, Result.OK, ""));
    }

    private List<Violation.Kind> found() {
        return RegisterCheck.of(KEY, history).stream().map(Violation::kind).toList();
    }

    @Test
    void a_late_deletion_that_undoes_an_acknowledged_write_is_found() {
        write(Kind.DELETE, "", false, 0, 10);
        write(Kind.CREATE, "book", true, 20, 30);
        assertEquals(NOTHING, found());
        read("", 40, 50);
        assertEquals(List.of(Violation.Kind.LOST), found());
    }

    @Test
    void a_lock_without_a_holder_is_found_without_a_read() {
        write(Kind.CREATE, "first", true, 0, 10);
        write(Kind.CREATE, "second", false, 20, 30);
        write(Kind.DELETE, "", true, 40, 50);
        write(Kind.CREATE, "third", false, 60, 70);
        assertEquals(List.of(Violation.Kind.LOST), found());
    }

    @Test
    void a_refused_write_that_took_effect_is_found() {
        write(Kind.CREATE, "a", true, 0, 10);
        failed(Kind.REPLACE, "b", Result.REFUSED, 20, 30);
        read("b", 40, 50);
        assertEquals(List.of(Violation.Kind.DOUBLED), found());
    }

    @Test
    void a_refused_deletion_that_took_effect_is_found() {
        write(Kind.CREATE, "a", true, 0, 10);
        failed(Kind.DELETE, "", Result.REFUSED, 20, 30);
        write(Kind.CREATE, "b", true, 40, 50);
        assertEquals(List.of(Violation.Kind.DOUBLED), found());
    }

    @Test
    void an_unanswered_write_may_take_effect_much_later_but_only_once() {
        failed(Kind.DELETE, "", Result.UNKNOWN, 0, 10);
        write(Kind.CREATE, "a", true, 20, 30);
        read("a", 40, 50);
        assertEquals(NOTHING, found());
        write(Kind.CREATE, "b", true, 60, 70);
        assertEquals(NOTHING, found());
        read("", 80, 90);
        assertEquals(List.of(Violation.Kind.LOST), found());
    }

    @Test
    void an_unanswered_write_has_no_effect_before_it_was_sent() {
        read("a", 0, 10);
        failed(Kind.CREATE, "a", Result.UNKNOWN, 20, 30);
        assertEquals(List.of(Violation.Kind.LOST), found());
    }

    @Test
    void operations_that_overlap_may_take_effect_in_either_order() {
        write(Kind.REPLACE, "b", true, 0, 100);
        write(Kind.CREATE, "a", true, 10, 20);
        read("a", 30, 40);
        read("b", 50, 60);
        assertEquals(NOTHING, found());
        read("a", 70, 80);
        assertEquals(List.of(Violation.Kind.LOST), found());
    }

    /** About eight operations overlap at any time, and about twenty writes have no answer. */
    @Test
    void a_long_history_of_a_correct_register_is_accepted() {
        for (int seed = 0; seed < 20; seed++) {
            history.clear();
            addCorrectOperations(new Random(seed));
            assertEquals(NOTHING, found(), "seed " + seed);
        }
    }

    private void addCorrectOperations(Random random) {
        List<Kind> kinds = List.of(Kind.CREATE, Kind.REPLACE, Kind.DELETE, Kind.READ_STRICT);
        String value = "";
        for (long now = 100; now < 4_000; now += 10) {
            Kind kind = kinds.get(random.nextInt(kinds.size()));
            long start = now - random.nextInt(80);
            long end = now + random.nextInt(80);
            if (kind == Kind.READ_STRICT) {
                read(value, start, end);
                continue;
            }
            String written = kind == Kind.DELETE ? "" : "token-" + now;
            boolean changes = kind == Kind.CREATE ? value.isEmpty() : !value.isEmpty();
            if (random.nextInt(15) == 0) {
                failed(kind, written, Result.UNKNOWN, start, end);
                changes &= random.nextBoolean();
            } else {
                write(kind, written, changes, start, end);
            }
            value = changes ? written : value;
        }
    }
}
