package io.foreshard.stack.demo;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.foreshard.core.ItemId;
import io.foreshard.core.Region;
import io.foreshard.core.TimeScale;
import io.foreshard.stack.StackException;
import io.foreshard.whatif.Access;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** The demo's exit code 1 stands for a lost write, so a check that could not look has to end in another way. */
class ReplayerTest {

    private static final Region EUROPE = new Region("eu-west");

    @Test
    void aWriteThatCannotBeReadBackIsAFailureOfTheStack() throws InterruptedException {
        Access write = new Access(0, new ItemId("alice", "cart"), EUROPE, /* isWrite= */ true);
        try (Replayer replayer = new Replayer(SilentAfterWrites::new, TimeScale.REAL)) {
            replayer.load(new Workload("one write", Duration.ofHours(1), List.of(), List.of(write)));

            StackException failure = assertThrows(StackException.class, () -> replayer.verify(EUROPE, item -> true));

            assertEquals("reading back failed: java.lang.IllegalStateException: no answer", failure.getMessage());
        }
    }

    private static final class SilentAfterWrites implements Client {

        @Override
        public boolean read(Region region, ItemId item) {
            return false;
        }

        @Override
        public boolean write(Region region, ItemId item, WriteKind kind, String value) {
            return true;
        }

        @Override
        public Optional<String> readBack(Region region, ItemId item) {
            throw new IllegalStateException("no answer");
        }
    }
}
