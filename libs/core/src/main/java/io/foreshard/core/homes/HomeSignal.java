package io.foreshard.core.homes;

import io.foreshard.core.Home;
import io.foreshard.core.ItemId;
import java.util.List;
import java.util.Map;

/**
 * The answer to a {@link HomeEffect}. A call that fails has no signal: the driver drops the change, and any process continues from the reservation. Immutable.
 */
public sealed interface HomeSignal {

    /** The name of a signal in the transition table. */
    enum Kind {
        SEEN,
        RESERVED,
        LISTED,
        ENTRIES,
        DONE,
        REFUSED
    }

    Kind kind();

    record Seen(CustomerView view) implements HomeSignal {
        @Override
        public Kind kind() {
            return Kind.SEEN;
        }
    }

    record Reserved(Reservation reservation) implements HomeSignal {
        @Override
        public Kind kind() {
            return Kind.RESERVED;
        }
    }

    record Listed(List<ItemId> items) implements HomeSignal {
        @Override
        public Kind kind() {
            return Kind.LISTED;
        }
    }

    record Entries(Map<ItemId, Home> homes) implements HomeSignal {
        @Override
        public Kind kind() {
            return Kind.ENTRIES;
        }
    }

    /** The answer to an effect that returns no data. */
    record Answered(boolean isDone) implements HomeSignal {

        public static final Answered DONE = new Answered(true);
        public static final Answered REFUSED = new Answered(false);

        @Override
        public Kind kind() {
            return isDone ? Kind.DONE : Kind.REFUSED;
        }
    }
}
