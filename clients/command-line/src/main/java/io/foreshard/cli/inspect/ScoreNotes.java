package io.foreshard.cli.inspect;

import io.foreshard.runtime.VisibleText;
import io.foreshard.schemas.MobilityScore;
import io.foreshard.schemas.codec.RecordCodec;
import io.foreshard.schemas.codec.SchemaSource;
import java.io.PrintWriter;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.apache.kafka.clients.consumer.ConsumerRecord;

/** Adds what the scores alone do not show. It writes to standard error, so that standard output stays JSON. For one thread. */
final class ScoreNotes {

    private final RecordCodec<MobilityScore> codec;
    private final PrintWriter err;
    private boolean hasSeenRecord;
    private boolean hasNotedAssumedHomes;

    ScoreNotes(SchemaSource schemas, PrintWriter err) {
        this.codec = RecordCodec.of(MobilityScore.class, schemas);
        this.err = new PrintWriter(err, true);
    }

    /** Returns a reader that takes note of each record, and then prints it. */
    Consumer<ConsumerRecord<byte[], byte[]>> before(Consumer<ConsumerRecord<byte[], byte[]>> printer) {
        return record -> {
            see(record);
            printer.accept(record);
        };
    }

    /** A record that cannot be read is reported in its own line of the output. */
    private void see(ConsumerRecord<byte[], byte[]> record) {
        hasSeenRecord = true;
        if (!hasNotedAssumedHomes) {
            codec.tryDecode(record.value(), record.headers()).ifDecodedOrElse(this::noteIfAssumed, rejected -> {});
        }
    }

    private void noteIfAssumed(MobilityScore score) {
        if (score.getHomeAssumed()) {
            hasNotedAssumedHomes = true;
            err.println(
                    "Homes are assumed: without a shard map, an item's home is the region where it was first used.");
        }
    }

    /** Prints the reason if no record was seen. */
    void explainIfEmpty(Supplier<String> reason) {
        if (!hasSeenRecord) {
            err.println("No scores. " + VisibleText.of(reason.get()));
        }
    }
}
