package io.foreshard.stack.released;

import static io.foreshard.stack.released.DeploymentChecks.awaitNoOldCopy;
import static io.foreshard.stack.released.DeploymentChecks.requireAll;
import static io.foreshard.stack.released.DeploymentChecks.requireItemsAndHomes;
import static io.foreshard.stack.released.DeploymentChecks.requireShop;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.Map;

/** A deployment on the data of a {@link StampedRelease}, with what must be found in it. The steps are taken in the order of the methods. */
record RestoredRelease(
        StampedRelease release,
        Fixture fixture,
        ReleasedDeployment deployment,
        StoredShop shop,
        StoredAnswers answers,
        List<StoredItem.Line> manifest) {

    RestoredRelease {
        assertEquals(release.counts().customers(), shop.homes().size());
        assertEquals(release.counts().answers(), answers.size());
        assertEquals(release.counts().keys(), manifest.size());
    }

    /** All data is served before {@code tables install}. */
    void requireAsStored() throws Exception {
        release.requireStampsPoliciesAndErasures(deployment);
        StoredCache.requireFound(deployment, manifest, release.counts().standingCopies());
        requireAll(deployment, manifest);
        requireItemsAndHomes(
                deployment,
                manifest.stream().filter(line -> !line.home().isEmpty()).toList());
        requireShop(deployment, shop);
        StampedRelease.requireLookUps(deployment);
        answers.requireAll(deployment, shop);
    }

    void installAndImport() throws Exception {
        deployment.run("tables", "install", "shop");
        release.damageAndImport(deployment, fixture, shop, manifest);
        answers.requireAll(deployment, shop);
    }

    /** @param targets the new partition of each customer */
    void move(Map<String, String> targets) throws Exception {
        StampedRelease.requireHeldMoveAborted(deployment);
        awaitNoOldCopy(deployment, shop);
        DeploymentChecks.move(deployment, shop, targets);
        requireShop(deployment, shop);
        requireAll(deployment, manifest);
    }
}
