package io.foreshard.flink.analyzer;

import io.foreshard.analysis.Due;
import io.foreshard.flink.wire.ValueCodec;
import io.foreshard.flink.wire.ValueType;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.Map;
import org.apache.flink.core.memory.DataInputView;
import org.apache.flink.core.memory.DataOutputView;

/**
 * What is known of a customer without reading the items: small, so that many silent items cost next to nothing. Immutable.
 *
 * @param timerMillis what the customer's one timer is set for; {@link #NO_TIMER} if there is none
 * @param delayMillis how much later that timer fires; see {@link Stagger}
 * @param mapped whether the shard map has, or had, entries of the customer
 * @param items when each one is due
 */
record CustomerAgenda(long timerMillis, int delayMillis, boolean mapped, Map<String, Due> items) {

    static final long NO_TIMER = Long.MAX_VALUE;
    static final ValueType<CustomerAgenda> TYPE = ValueType.of(CustomerAgenda.class, new Codec());

    /**
     * The timer's time is stored as its complement: release 0.1 stored it as it is, but its timers lie where a function cannot read them, so a
     * customer of that release has none.
     */
    private record Codec() implements ValueCodec<CustomerAgenda> {

        private static final long serialVersionUID = -2064490552632926489L;

        /** These flags share one byte. The releases 0.1 and 0.2 know only the first. */
        private static final int MAPPED = 1;

        private static final int DELAYED = 2;
        private static final int EXPIRING = 4;

        @Override
        public void write(CustomerAgenda agenda, DataOutputView out) throws IOException {
            out.writeLong(~agenda.timerMillis);
            boolean expiring = agenda.items.values().stream().anyMatch(due -> due.forgetAtMillis() != Due.NO_END);
            out.writeByte(
                    (agenda.mapped ? MAPPED : 0) | (agenda.delayMillis > 0 ? DELAYED : 0) | (expiring ? EXPIRING : 0));
            if (agenda.delayMillis > 0) {
                out.writeInt(agenda.delayMillis);
            }
            out.writeInt(agenda.items.size());
            for (Map.Entry<String, Due> entry : agenda.items.entrySet()) {
                out.writeUTF(entry.getKey());
                out.writeLong(entry.getValue().millis());
                out.writeLong(entry.getValue().lastAccessMillis());
                if (expiring) {
                    out.writeLong(entry.getValue().forgetAtMillis());
                }
            }
        }

        @Override
        public CustomerAgenda read(DataInputView in) throws IOException {
            long stored = in.readLong();
            long timer = stored < 0 ? ~stored : NO_TIMER;
            int flags = in.readByte();
            int delay = (flags & DELAYED) != 0 ? in.readInt() : 0;
            int size = in.readInt();
            Map<String, Due> items = new LinkedHashMap<>();
            for (int i = 0; i < size; i++) {
                items.put(
                        in.readUTF(),
                        new Due(in.readLong(), in.readLong(), (flags & EXPIRING) != 0 ? in.readLong() : Due.NO_END));
            }
            return new CustomerAgenda(timer, delay, (flags & MAPPED) != 0, items);
        }
    }
}
