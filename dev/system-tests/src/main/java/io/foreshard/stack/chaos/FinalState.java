package io.foreshard.stack.chaos;

import io.foreshard.controlplane.migrations.MigrationRecordStore;
import io.foreshard.controlplane.shardmap.ShardMap;
import io.foreshard.core.Home;
import io.foreshard.core.ItemId;
import io.foreshard.core.PartitionId;
import io.foreshard.core.store.OwnerRecord;
import io.foreshard.core.store.Role;
import io.foreshard.stack.DirectStores;
import io.foreshard.stack.chaos.Violation.Kind;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/**
 * What is left when everything has had time to end. Immutable.
 *
 * @param items by key
 * @param migrations records that are still there, in words
 */
record FinalState(Map<String, Item> items, List<String> migrations) {

    FinalState {
        items = Map.copyOf(items);
        migrations = List.copyOf(migrations);
    }

    /** Where the stores' owner records disagree with the map, and what has not ended. */
    List<Violation> violations() {
        List<Violation> violations = new ArrayList<>();
        items.forEach((key, item) -> item.check(key, violations));
        migrations.forEach(record -> violations.add(new Violation(Kind.STUCK, record, "a migration does not end")));
        return violations;
    }

    /**
     * One item.
     *
     * @param value the whole, read strictly; absent if no read was answered
     * @param writable whether a write was acknowledged
     * @param home by the map
     * @param claims the owner record of each store
     */
    record Item(Optional<String> value, boolean writable, Home home, List<Claim> claims) {
        Item {
            claims = List.copyOf(claims);
        }

        /** With what map and stores say of it at rest. A request that was held up can still begin a move, which gets as long to end as all earlier ones had. */
        static Item of(ItemId item, Optional<String> value, boolean writable, DirectStores stores)
                throws InterruptedException {
            long deadline = System.nanoTime() + FinalAudit.CONVERGENCE.toNanos();
            while (true) {
                boolean wasMoving = hasYoungMigration(item, stores);
                Item found = now(item, value, writable, stores);
                if (!(wasMoving || hasYoungMigration(item, stores)) || System.nanoTime() - deadline > 0) {
                    return found;
                }
                TimeUnit.MILLISECONDS.sleep(FinalAudit.POLL_MILLIS);
            }
        }

        private static boolean hasYoungMigration(ItemId item, DirectStores stores) {
            Instant since = Instant.now().minus(FinalAudit.CONVERGENCE);
            return new MigrationRecordStore(stores.etcd())
                    .getActive(item)
                    .filter(stored -> stored.record().createdAt().isAfter(since))
                    .isPresent();
        }

        private static Item now(ItemId item, Optional<String> value, boolean writable, DirectStores stores) {
            List<Claim> claims = new ArrayList<>();
            stores.byPartition().forEach((partition, store) -> {
                OwnerRecord owner = store.inspect(item).effective();
                claims.add(new Claim(partition, owner.role(), owner.epoch()));
            });
            Home home = new ShardMap(stores.etcd()).locate(item).home();
            return new Item(value, writable, home, claims);
        }

        private void check(String key, List<Violation> violations) {
            List<Claim> accepting = claims.stream()
                    .filter(claim -> claim.role() == Role.OWNER || claim.role() == Role.PREPARED)
                    .toList();
            String story = "the map says " + home + ", the stores " + claims;
            if (accepting.isEmpty()) {
                violations.add(new Violation(Kind.STUCK, key, "no store owns it: " + story));
            } else if (accepting.size() > 1 || !accepting.get(0).isAt(home)) {
                violations.add(new Violation(Kind.DOUBLE_OWNER, key, story));
            }
            if (claims.stream().anyMatch(Claim::isUnfinished)) {
                violations.add(new Violation(Kind.STUCK, key, "a move left something behind: " + story));
            }
            if (value.isEmpty() || !writable) {
                String refused = value.isEmpty() ? "read" : "write";
                violations.add(new Violation(Kind.STUCK, key, "no " + refused + " is answered: " + story));
            }
        }
    }

    /** A store's owner record, inheritance included. */
    record Claim(PartitionId partition, Role role, long epoch) {

        private boolean isAt(Home home) {
            return partition.equals(home.partition()) && epoch == home.epoch();
        }

        private boolean isUnfinished() {
            return role == Role.FROZEN || role == Role.SHADOW || role == Role.PREPARED;
        }
    }
}
