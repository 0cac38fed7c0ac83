package io.foreshard.flink;

import java.util.Collection;
import org.apache.flink.runtime.state.StateBackend;
import org.apache.flink.state.rocksdb.EmbeddedRocksDBStateBackend;
import org.apache.flink.state.rocksdb.RocksDBOptionsFactory;
import org.rocksdb.ColumnFamilyOptions;
import org.rocksdb.DBOptions;
import org.rocksdb.Statistics;
import org.rocksdb.TickerType;

/** Counts the bytes of state that one operator reads and writes, timers included, by RocksDB's own statistics. */
@SuppressWarnings("NullAway.Init") // the statistics begin when the operator opens its database
public final class StateTraffic implements RocksDBOptionsFactory {

    private static final long serialVersionUID = 1L;

    private transient Statistics statistics;

    /** Returns the backend to give to the operator's harness. */
    public StateBackend backend() {
        EmbeddedRocksDBStateBackend backend = new EmbeddedRocksDBStateBackend();
        backend.setRocksDBOptions(this);
        // A harness has 3 MiB of managed memory, with which RocksDB stalls the writes of a large state.
        backend.getMemoryConfiguration().setUseManagedMemory(false);
        return backend;
    }

    /** Returns the bytes so far. Call it only while the harness is open. */
    public long bytes() {
        return statistics.getTickerCount(TickerType.BYTES_READ)
                + statistics.getTickerCount(TickerType.ITER_BYTES_READ)
                + statistics.getTickerCount(TickerType.BYTES_WRITTEN);
    }

    @Override
    public DBOptions createDBOptions(DBOptions options, Collection<AutoCloseable> handlesToClose) {
        statistics = new Statistics();
        handlesToClose.add(statistics);
        return options.setStatistics(statistics);
    }

    @Override
    public ColumnFamilyOptions createColumnOptions(
            ColumnFamilyOptions options, Collection<AutoCloseable> handlesToClose) {
        return options;
    }
}
