package io.foreshard.stack.sites;

import io.foreshard.servers.Programs;
import java.util.List;
import org.junit.jupiter.api.Tag;

/** The same site in Express 4, where the rejection of a handler ends the process. */
@Tag("release")
@Tag("stack")
class Express4SiteIT extends Express5SiteIT {
    @Override
    List<String> command(Site site) {
        return List.of(Programs.require("node", "nodejs").toString(), "express_site.js", "express4");
    }
}
