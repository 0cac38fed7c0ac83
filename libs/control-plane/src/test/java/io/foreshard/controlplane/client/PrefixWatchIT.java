package io.foreshard.controlplane.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.etcd.jetcd.watch.WatchEvent;
import io.foreshard.servers.EtcdServer;
import io.foreshard.servers.TemporaryFolder;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** A large prefix is listed again only when etcd no longer shows that its watch is alive. */
class PrefixWatchIT {
    private static final Duration SILENCE = Duration.ofSeconds(6);

    /** No watch sees an event. Only one of the two servers reports its progress within the test. */
    @Test
    @SuppressWarnings("try") // the watches only have to be closed
    void onlyAWatchThatHasFallenSilentListsAgain() throws Exception {
        Listings ofHealthy = new Listings(1);
        Listings ofHealthyThatListed = new Listings(2);
        Listings ofSilent = new Listings(2);
        try (TemporaryFolder folder = TemporaryFolder.create("prefix-watch");
                EtcdServer reporting = EtcdServer.start(
                        folder.resolve("reporting"),
                        0,
                        Map.of("experimental-watch-progress-notify-interval", "200ms"));
                EtcdServer silent = EtcdServer.start(folder.resolve("silent"));
                EtcdClient healthyClient = EtcdClient.connect(Fixtures.options(reporting, "/foreshard"));
                EtcdClient silentClient = EtcdClient.connect(Fixtures.options(silent, "/foreshard"));
                PrefixWatch first = watch(healthyClient, ofHealthy);
                PrefixWatch second = PrefixWatch.listingOnce(
                        healthyClient, healthyClient.keys().assignments(), SILENCE, ofHealthyThatListed);
                PrefixWatch third = watch(silentClient, ofSilent)) {
            assertTrue(ofSilent.left.await(2, TimeUnit.MINUTES));
            assertEquals(1, ofHealthy.left.getCount());
            assertEquals(1, ofHealthyThatListed.left.getCount(), "only the first listing");
        }
    }

    private static PrefixWatch watch(EtcdClient client, Listings listings) {
        return PrefixWatch.from(client, client.keys().map(), client.revision() + 1, SILENCE, listings);
    }

    /** Counts the listings down. One that follows a doubt is left out, since a slow machine can cause that. */
    private static final class Listings implements PrefixWatch.Follower {
        final CountDownLatch left;
        private boolean inDoubt;

        Listings(int count) {
            left = new CountDownLatch(count);
        }

        @Override
        public void onListing(PagedRange.Content content) {
            if (!inDoubt) {
                left.countDown();
            }
            inDoubt = false;
        }

        @Override
        public void onEvents(List<WatchEvent> events, long revision) {}

        @Override
        public void onDoubt(ControlPlaneException why) {
            inDoubt = true;
        }
    }
}
