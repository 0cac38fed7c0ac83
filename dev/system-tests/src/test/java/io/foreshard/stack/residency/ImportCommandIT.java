package io.foreshard.stack.residency;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.foreshard.stack.residency.ShopDeployment.Outcome;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.exceptions.JedisDataException;

/** {@code foreshard import} beside two deployments, of which only the foreign one runs a sidecar. */
@Tag("stack")
final class ImportCommandIT {

    @Test
    @SuppressWarnings("try") // an interrupted test ends all the same
    void nothingIsImportedThroughTheSidecarOfAnotherDeployment() throws Exception {
        try (ShopDeployment foreign = new ShopDeployment("eu-1", "us-1");
                ShopDeployment own = new ShopDeployment("eu-1", "us-1")) {
            foreign.restart("eu");
            try (Jedis sidecar = foreign.connect("eu")) {
                foreign.await("the first write", () -> isWritten(sidecar));
                String export = foreign.path("export").toString();
                foreign.run("export", export);
                sidecar.del("anna:cart");

                Outcome refused = own.attempt("import", export, "--sidecar", "redis://127.0.0.1:" + foreign.port("eu"));

                assertNull(sidecar.get("anna:cart"), refused.text());
                assertEquals(1, refused.code(), refused.text());
            }
        }
    }

    private static boolean isWritten(Jedis sidecar) {
        try {
            return sidecar.set("anna:cart", "exported").equals("OK");
        } catch (JedisDataException notYet) {
            return false;
        }
    }
}
