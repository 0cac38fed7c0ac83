package io.foreshard.jdbc;

import java.time.Duration;
import java.util.Optional;

/**
 * What all connections of one data source share. Thread-safe.
 *
 * @param maximumWait how long a transaction waits for its customer
 */
record Shared(HomeCache homes, Pools pools, Optional<AccessReports> accesses, Duration maximumWait) {}
