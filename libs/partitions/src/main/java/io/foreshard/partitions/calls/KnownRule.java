package io.foreshard.partitions.calls;

import io.foreshard.core.DefaultRule;
import io.foreshard.core.store.StoreException;
import io.foreshard.core.store.StoreException.Code;
import io.foreshard.partitions.PartitionOptions;
import io.foreshard.partitions.StoreGate;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The default rule that a store went by when it was last asked. A rule changes once in a lifetime; work that finds another one at the store is done
 * again by that. Thread-safe.
 */
public final class KnownRule {

    private final PartitionOptions options;

    private final Supplier<DefaultRule> reader;
    private volatile @Nullable DefaultRule known;

    /** @param reader asks the store */
    public KnownRule(PartitionOptions options, Supplier<DefaultRule> reader) {

        this.options = options;
        this.reader = reader;
    }

    public void set(DefaultRule rule) {
        known = rule;
    }

    public boolean isKnown() {
        return known != null;
    }

    /** @throws StoreException UNREACHABLE if it is not known yet */
    public DefaultRule get() {
        DefaultRule rule = known;
        if (rule == null) {
            options.gate().ifPresent(StoreGate::requireOpen); // that is the better explanation

            throw options.failure(Code.UNREACHABLE, "was not reached yet since this process started", null);
        }
        return rule;
    }

    public DefaultRule read() {
        DefaultRule current = reader.get();
        known = current;
        return current;
    }

    /** @param work empty if the store goes by another rule */
    public <T> CompletableFuture<T> applyAsync(Function<DefaultRule, CompletableFuture<Optional<T>>> work) {
        return work.apply(get())
                .thenCompose(done -> done.isPresent() ? CompletableFuture.completedFuture(done) : work.apply(read()))
                .thenApply(done -> done.orElseThrow(this::changing));
    }

    /** The failure of work that expected another rule than the store holds. */
    public StoreException changing() {
        return new StoreException(
                Code.OVERLOADED, "partition " + options.id() + " is changing its default rule; try again", null);
    }
}
