package io.foreshard.flink.analyzer;

import io.foreshard.schemas.AnalyzerParameters;
import io.foreshard.schemas.ShardMapChange;

/** What concerns all customers. Immutable. */
sealed interface Directive {

    /** The shard map's default rule. */
    record Rule(ShardMapChange change) implements Directive {}

    /** What operators published. */
    record Parameters(AnalyzerParameters parameters) implements Directive {}

    /** Kafka has deleted queries from before this clock time unread, and they may have erased any customer. */
    record LostQueries(long untilMillis) implements Directive {}

    /** Kafka has deleted records of the shard map unread, and they may have been removals. */
    record LostMapChanges() implements Directive {}

    /** Time passes: it comes about once per second. */
    record Tick() implements Directive {}
}
