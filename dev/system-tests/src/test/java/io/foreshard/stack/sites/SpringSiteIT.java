package io.foreshard.stack.sites;

import java.util.List;
import org.junit.jupiter.api.Tag;

/** Spring Boot on Tomcat, with the starter. */
@Tag("release")
@Tag("stack")
class SpringSiteIT extends SiteComparison {

    @Override
    List<String> command(Site site) {
        return SpringPrograms.command("site.SiteApplication");
    }

    @Override
    boolean isForwarded() {
        return false;
    }
}
