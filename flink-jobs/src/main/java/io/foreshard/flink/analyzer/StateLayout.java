package io.foreshard.flink.analyzer;

/** How the analysis writes its state. It reads both layouts, and publishes the same with either. */
enum StateLayout {
    /** The job keeps models apart from counts, and a large customer's due times apart from its agenda. */
    SPLIT,

    /** The releases up to 0.4 kept each item and each agenda in one record. The tests use this layout as their reference. */
    WHOLE
}
