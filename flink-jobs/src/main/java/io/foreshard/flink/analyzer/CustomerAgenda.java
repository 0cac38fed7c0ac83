package io.foreshard.flink.analyzer;

import io.foreshard.analysis.Due;
import io.foreshard.core.Home;
import io.foreshard.core.PartitionId;
import io.foreshard.flink.savepoint.OldAnalyzerState;
import io.foreshard.flink.wire.ValueCodec;
import io.foreshard.flink.wire.ValueType;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.Map;
import org.apache.flink.core.memory.DataInputView;
import org.apache.flink.core.memory.DataOutputView;
import org.jspecify.annotations.Nullable;

/**
 * What is known of a customer without reading the items. Every access reads it, so its size is bounded. Immutable.
 *
 * @param timerMillis what the customer's one timer is set for; {@link #NO_TIMER} if there is none
 * @param delayMillis how much later that timer fires; see {@link TimerSpread}
 * @param revision the {@linkplain DirectiveState#revision revision of the directives} with which the customer has caught up
 * @param mapped whether the shard map has, or had, entries of the customer
 * @param commonHome the home in the customer's entry, if no item has an entry of its own; null if the entries have to be read
 * @param items when each one is due
 */
record CustomerAgenda(
        long timerMillis,
        int delayMillis,
        long revision,
        boolean mapped,
        @Nullable Home commonHome,
        StoredDues items) {

    static final long NO_TIMER = Long.MAX_VALUE;
    static final ValueType<CustomerAgenda> TYPE = ValueType.of(CustomerAgenda.class, new Codec());

    /** This is the agenda of a customer of which nothing is stored. */
    static final CustomerAgenda EMPTY = new CustomerAgenda(NO_TIMER, 0, 0, false, null, new DueList(Map.of()));

    /** What the agenda holds of the customer's {@link DueTimes}. */
    sealed interface StoredDues {

        DueTimes open(IndexedDueTimes.IndexState index);
    }

    record DueList(Map<String, Due> dues) implements StoredDues {

        @Override
        public DueTimes open(IndexedDueTimes.IndexState index) {
            return new ListedDueTimes(dues);
        }
    }

    /** @param nextRank the {@linkplain RankedDue rank} of the next new item */
    record IndexSummary(int size, long nextRank, long earliestMillis) implements StoredDues {

        @Override
        public DueTimes open(IndexedDueTimes.IndexState index) {
            return new IndexedDueTimes(index, this);
        }
    }

    /** The timer's time is stored as its complement. Savepoints name this class. */
    private record Codec() implements ValueCodec<CustomerAgenda> {

        private static final long serialVersionUID = -2064490552632926489L;

        /** These flags share one byte. */
        private static final int MAPPED = 1;

        private static final int DELAYED = 2;
        private static final int EXPIRING = 4;
        private static final int INDEXED = 8;
        private static final int COMMON_HOME = 16;
        private static final int REVISED = 32;

        @Override
        public void write(CustomerAgenda agenda, DataOutputView out) throws IOException {
            out.writeLong(~agenda.timerMillis);
            int flags = (agenda.mapped ? MAPPED : 0) | (agenda.delayMillis > 0 ? DELAYED : 0) | flagsOf(agenda.items);
            out.writeByte(flags | (agenda.commonHome != null ? COMMON_HOME : 0) | (agenda.revision != 0 ? REVISED : 0));
            if (agenda.revision != 0) {
                out.writeLong(agenda.revision);
            }
            if (agenda.delayMillis > 0) {
                out.writeInt(agenda.delayMillis);
            }
            if (agenda.commonHome != null) {
                out.writeUTF(agenda.commonHome.partition().name());
                out.writeLong(agenda.commonHome.epoch());
            }
            if (agenda.items instanceof DueList listed) {
                writeListed(listed, flags, out);
            } else if (agenda.items instanceof IndexSummary indexed) {
                out.writeInt(indexed.size());
                out.writeLong(indexed.nextRank());
                out.writeLong(indexed.earliestMillis());
            }
        }

        private static int flagsOf(StoredDues items) {
            if (items instanceof DueList listed) {
                return listed.dues().values().stream().anyMatch(due -> due.forgetAtMillis() != Due.NO_END)
                        ? EXPIRING
                        : 0;
            }
            return INDEXED;
        }

        private static void writeListed(DueList listed, int flags, DataOutputView out) throws IOException {
            out.writeInt(listed.dues().size());
            for (Map.Entry<String, Due> entry : listed.dues().entrySet()) {
                out.writeUTF(entry.getKey());
                out.writeLong(entry.getValue().millis());
                out.writeLong(entry.getValue().lastAccessMillis());
                if ((flags & EXPIRING) != 0) {
                    out.writeLong(entry.getValue().forgetAtMillis());
                }
            }
        }

        @Override
        public CustomerAgenda read(DataInputView in) throws IOException {
            long timer = ~OldAnalyzerState.presentTimer(in.readLong(), NO_TIMER);
            int flags = in.readByte();
            long revision = (flags & REVISED) != 0 ? in.readLong() : 0;
            int delay = (flags & DELAYED) != 0 ? in.readInt() : 0;
            Home home = (flags & COMMON_HOME) != 0 ? new Home(new PartitionId(in.readUTF()), in.readLong()) : null;
            StoredDues items = (flags & INDEXED) != 0
                    ? new IndexSummary(in.readInt(), in.readLong(), in.readLong())
                    : readListed(flags, in);
            return new CustomerAgenda(timer, delay, revision, (flags & MAPPED) != 0, home, items);
        }

        private static DueList readListed(int flags, DataInputView in) throws IOException {
            Map<String, Due> dues = new LinkedHashMap<>();
            for (int left = in.readInt(); left > 0; left--) {
                dues.put(
                        in.readUTF(),
                        new Due(in.readLong(), in.readLong(), (flags & EXPIRING) != 0 ? in.readLong() : Due.NO_END));
            }
            return new DueList(dues);
        }
    }
}
