package io.foreshard.sidecar.command;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.foreshard.sidecar.Configured;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class UsersTest {

    @Test
    void a_connection_begins_with_the_mode_of_its_user_or_else_with_the_common_one() {
        assertEquals(ReadMode.DEFAULT, anonymousMode(Map.of()));
        assertEquals(
                ReadMode.STRICT,
                anonymousMode(Map.of("sidecar.defaultMode", "strict", "sidecar.boundedKeys", List.of())));

        Users users = users(Map.of(
                "sidecar.defaultMode", "bounded",
                "sidecar.users.shop.password", "a",
                "sidecar.users.ledger.password", "a",
                "sidecar.users.ledger.defaultMode", "strict"));
        assertEquals(ReadMode.BOUNDED, modeOf(users, "shop"));
        assertEquals(ReadMode.STRICT, modeOf(users, "ledger"));
    }

    private static ReadMode anonymousMode(Map<String, Object> options) {
        return users(options).anonymous().orElseThrow().readMode();
    }

    private static ReadMode modeOf(Users users, String name) {
        return users.authenticate(name, "a".getBytes(UTF_8)).orElseThrow().readMode();
    }

    private static Users users(Map<String, Object> options) {
        return Users.of(Configured.with(options).sidecar());
    }
}
