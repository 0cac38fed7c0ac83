package io.foreshard.stack.sites;

import io.foreshard.servers.Programs;
import java.util.List;
import org.junit.jupiter.api.Tag;

/** Rails under Puma, with as many threads as the pool has connections. */
@Tag("release")
@Tag("stack")
class RailsSiteIT extends MiddlewareComparison {
    @Override
    List<String> command(Site site) {
        return List.of(
                Programs.require("puma", "puma").toString(),
                "--environment=production",
                "--threads=16:16",
                "--bind=tcp://127.0.0.1:" + site.port(),
                "rails_site.ru");
    }
}
