package io.foreshard.simulation;

import io.foreshard.core.ItemId;
import io.foreshard.core.access.HomeClaim;
import io.foreshard.core.recovery.StoreProof;
import io.foreshard.core.recovery.StoreVerdict;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * A sidecar without etcd that keeps asking a store for its claims while the store is restored and audited. Question, reading and use are separate steps.
 * Mutable; belongs to one thread.
 */
final class ColdLookUp {

    private final World world;
    private final Supplier<StoreProof> proof;
    private final Supplier<List<ItemId>> falseClaims;
    private Runnable next = this::ask;

    /** @param falseClaims the items that the store claims at this moment although they are elsewhere */
    ColdLookUp(World world, Supplier<StoreProof> proof, Supplier<List<ItemId>> falseClaims) {
        this.world = world;
        this.proof = proof;
        this.falseClaims = falseClaims;
    }

    void step() {
        next.run();
    }

    private void ask() {
        Optional<String> whenAsked = credibleServer();
        next = () -> {
            List<ItemId> read = falseClaims.get();
            next = () -> use(whenAsked, read);
        };
    }

    private void use(Optional<String> whenAsked, List<ItemId> read) {
        Optional<String> now = credibleServer();
        boolean counts = HomeClaim.stillCounts(
                world.has(Bug.CLAIM_FROM_BEFORE_AUDIT_COUNTS) ? now : whenAsked,
                world.has(Bug.CLAIM_FROM_AFTER_RESTORE_COUNTS) ? whenAsked : now);
        if (counts && !read.isEmpty()) {
            throw new Violation("no claim of a store that has gone back counts", read + " with " + proof.get());
        }
        next = this::ask;
    }

    private Optional<String> credibleServer() {
        StoreProof shown = proof.get();
        Optional<StoreVerdict> examined =
                Optional.of(StoreVerdict.CURRENT).filter(any -> world.has(Bug.UNPROVEN_STORE_BELIEVED));
        boolean isCredible = HomeClaim.isCredible(shown, examined)
                || (shown.hasChangedServer() && world.has(Bug.RESTARTED_STORE_BELIEVED));
        return isCredible ? Optional.of(shown.server()) : Optional.empty();
    }
}
