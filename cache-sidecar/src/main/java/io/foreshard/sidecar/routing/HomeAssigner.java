package io.foreshard.sidecar.routing;

import io.foreshard.core.Home;
import io.foreshard.core.ItemId;
import java.util.concurrent.CompletableFuture;

/** Gives a customer its home before its first write. Thread-safe; nothing blocks. */
public interface HomeAssigner {

    /** Leaves every customer where the default rule says. */
    HomeAssigner BY_RULE = new HomeAssigner() {
        @Override
        public boolean mayBelongElsewhere(Home home) {
            return false;
        }

        @Override
        public CompletableFuture<Home> place(ItemId first, Home byRule) {
            return CompletableFuture.completedFuture(byRule);
        }
    };

    /** Whether a customer whose write goes to this home would be placed in another one, should the store not know it. It is asked for every write. */
    boolean mayBelongElsewhere(Home home);

    /**
     * The home for a customer that its home by the rule does not know. It always completes normally, and in bounded time: with the home by the rule if no
     * other can be had. Dependent stages must not block.
     */
    CompletableFuture<Home> place(ItemId first, Home byRule);
}
