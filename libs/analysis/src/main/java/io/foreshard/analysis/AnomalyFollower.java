package io.foreshard.analysis;

import io.foreshard.core.anomaly.Anomaly;
import io.foreshard.core.anomaly.FollowedAnomaly;
import io.foreshard.core.mobility.Accesses;
import io.foreshard.core.mobility.ItemAnalyzer;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;

/** Publishes the later figures of an item's reported anomalies. An item follows at most one anomaly per region and kind. It holds no item's state. */
record AnomalyFollower(ItemAnalyzer analyzer) {

    /** @param cause what the id of the first report was made of */
    record Entry(String cause, FollowedAnomaly anomaly) {

        static void writeAll(List<Entry> entries, DataOutput out) throws IOException {
            out.writeShort(entries.size());
            for (Entry entry : entries) {
                out.writeUTF(entry.cause);
                entry.anomaly.writeTo(out);
            }
        }

        static List<Entry> readAll(DataInput in) throws IOException {
            List<Entry> entries = new ArrayList<>();
            for (int left = in.readUnsignedShort(); left > 0; left--) {
                entries.add(new Entry(in.readUTF(), new FollowedAnomaly(in)));
            }
            return entries;
        }
    }

    /** Begins to follow an anomaly that was just reported. That ends an earlier one of its region and kind. */
    void follow(ItemContext item, Anomaly anomaly, String cause) {
        List<Entry> followed = new ArrayList<>();
        for (Entry entry : item.tracked().followed) {
            if (entry.anomaly.kind() == anomaly.kind() && entry.anomaly.region().equals(anomaly.region())) {
                publish(item, entry, entry.anomaly.end());
            } else {
                followed.add(entry);
            }
        }
        followed.add(new Entry(cause, new FollowedAnomaly(anomaly, analyzer.demand(item.state(), anomaly.region()))));
        item.tracked().followed = followed;
    }

    /** Takes accesses that the item's state has counted, before the anomalies that they raise are followed. */
    void onAccesses(ItemContext item, Accesses accesses) {
        for (Entry entry : item.tracked().followed) {
            if (entry.anomaly.count(
                    accesses.region(), accesses.lastMillis(), (long) accesses.reads() + accesses.writes())) {
                publish(item, entry, entry.anomaly.soFar(accesses.lastMillis(), demand(item, entry)));
            }
        }
    }

    /** Publishes the figures up to now, however little they have changed. */
    void flush(ItemContext item) {
        for (Entry entry : item.tracked().followed) {
            publish(item, entry, entry.anomaly.soFar(item.operatorTime().now(), demand(item, entry)));
        }
    }

    /** Takes the windows that close when event time is in the given one. */
    void closeWindows(ItemContext item, long presentWindow) {
        for (Entry entry : item.tracked().followed) {
            publish(item, entry, entry.anomaly.close(presentWindow, demand(item, entry)));
        }
    }

    /** An anomaly that an open window has reopened gets its final figures back, because that window raises an alarm of its own. */
    void removeFinished(ItemContext item) {
        for (Iterator<Entry> entries = item.tracked().followed.iterator(); entries.hasNext(); ) {
            Entry entry = entries.next();
            if (entry.anomaly.isOver(demand(item, entry))) {
                publish(item, entry, entry.anomaly.end());
                entries.remove();
            }
        }
    }

    /** Publishes the final figures of an item that is forgotten. */
    void endAll(ItemContext item) {
        for (Entry entry : item.tracked().followed) {
            publish(item, entry, entry.anomaly.endAt(item.operatorTime().now(), demand(item, entry)));
        }
        item.tracked().followed = List.of();
    }

    private FollowedAnomaly.Demand demand(ItemContext item, Entry entry) {
        return analyzer.demand(item.state(), entry.anomaly.region());
    }

    private static void publish(ItemContext item, Entry entry, Optional<FollowedAnomaly.Update> news) {
        news.ifPresent(update -> item.results().anomalyUpdate(AnalyzerRecords.update(item.id(), entry, update)));
    }
}
