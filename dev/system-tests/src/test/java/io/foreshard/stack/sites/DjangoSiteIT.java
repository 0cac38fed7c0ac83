package io.foreshard.stack.sites;

import io.foreshard.servers.Programs;
import java.util.List;
import org.junit.jupiter.api.Tag;

/** Django under gunicorn's default kind of workers. Each serves one request at a time, so ten streams and a page need eleven. */
@Tag("release")
@Tag("stack")
class DjangoSiteIT extends MiddlewareComparison {
    @Override
    List<String> command(Site site) {
        return List.of(
                Programs.require("gunicorn", "gunicorn").toString(),
                "--preload",
                "--workers=11",
                "--timeout=300",
                "--graceful-timeout=1",
                "--bind=127.0.0.1:" + site.port(),
                "django_site");
    }
}
