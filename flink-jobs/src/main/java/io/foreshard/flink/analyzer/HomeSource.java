package io.foreshard.flink.analyzer;

import io.foreshard.analysis.FirstUseHomes;
import io.foreshard.configuration.ForeshardConfiguration;

/** Where the analyzer learns the homes of items. The job's graph is the same for both, so a savepoint of one restores as the other. */
enum HomeSource {
    SHARD_MAP,

    /** The analyzer runs alone, and assumes the homes of {@link FirstUseHomes}. */
    FIRST_USE;

    static HomeSource of(ForeshardConfiguration configuration) {
        return configuration.isAnalyzerAlone() ? FIRST_USE : SHARD_MAP;
    }
}
