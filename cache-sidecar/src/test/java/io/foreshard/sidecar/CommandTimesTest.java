package io.foreshard.sidecar;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import org.junit.jupiter.api.Test;

class CommandTimesTest {

    @Test
    void commands_are_listed_as_redis_does_it() {
        CommandTimes times = new CommandTimes();
        times.record("set", 30_000, 1);
        times.record("get", 2_000, 3);
        times.record("get", 5_000, 1);
        times.failed("get");
        assertEquals(
                List.of(
                        "cmdstat_get:calls=4,usec=11,usec_per_call=2.75,rejected_calls=0,failed_calls=1",
                        "cmdstat_set:calls=1,usec=30,usec_per_call=30.00,rejected_calls=0,failed_calls=0"),
                times.lines());
    }
}
