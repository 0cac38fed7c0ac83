package io.foreshard.configuration;

/** Says whether a program can work with a configuration for the {@linkplain ForeshardConfiguration#isAnalyzerAlone analyzer alone}. */
public enum NeededServers {
    /** The program refuses a configuration without etcd or partitions. */
    ALL,

    /** The program also accepts one that names no other server than Kafka. A file that names any other has to be complete. */
    KAFKA
}
