package io.foreshard.partitions;

import io.foreshard.core.store.StoreException;
import java.util.Optional;

/**
 * Whether a store keeps what it acknowledges, as this process has last seen its settings. A store that does not, and is not declared so, takes neither
 * clients' writes nor copies. It travels in the {@link PartitionOptions}, so all pools of a process for one partition share it. Thread-safe.
 *
 * <p>The settings are read with each proof and each ping, so they are known before a guarded connection is used, and a change counts within seconds.
 */
public final class Durability {

    private final boolean isRequired;
    private volatile Optional<String> lack = Optional.empty();

    /** The cause of the failure of a write that was not sent. Its message names no server, so clients may read it. */
    public static final class Lacking extends Exception {
        private static final long serialVersionUID = 1L;

        private Lacking(String why) {
            super(why, null, false, false);
        }
    }

    /** @param isRequired is false for a partition that is declared as not durable */
    public Durability(boolean isRequired) {
        this.isRequired = isRequired;
    }

    public boolean isRequired() {
        return isRequired;
    }

    /** @param weakness names the settings that lose data and their remedy, or is empty if there are none */
    public void note(Optional<String> weakness) {
        lack = weakness.filter(found -> isRequired)
                .map(found -> "may lose acknowledged writes, and so takes no data: " + found
                        + ", or declare the partition with durable: false");
    }

    /** Returns why the store takes no data, as a sentence that begins with the partition continues. */
    public Optional<String> lack() {
        return lack;
    }

    /** Returns the failure of every write to the store of these options, or empty if it takes writes. */
    public static Optional<StoreException> refusalOf(PartitionOptions options) {
        return options.durability()
                .lack()
                .map(why -> options.failure(StoreException.Code.BROKEN, why, new Lacking(why)));
    }
}
