package io.foreshard.stack.sites;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.foreshard.servers.Programs;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Django under gunicorn's default kind of workers. Each serves one request at a time, so ten streams and a page need eleven. */
@Tag("release")
@Tag("stack")
class DjangoSiteIT extends MiddlewareComparison {
    /** The inherited tests count their users from 1. */
    private static final int USER = 100;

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

    @ParameterizedTest
    @ValueSource(
            strings = {
                "gunicorn --threads=4 --graceful-timeout=1 --bind=ADDRESS django_site",
                "uwsgi --plugin python3 --die-on-term --http-socket ADDRESS --module django_site",
                "gunicorn --env ATOMIC_REQUESTS=1 --worker-class=uvicorn.workers.UvicornH11Worker --bind=ADDRESS django_site:asgi"
            })
    void otherServersAnswerTheSameToo(String server) throws Exception {
        assertEquals(answersUnder(server, SiteDeployment.PLAIN), answersUnder(server, SiteDeployment.US));
        assertEquals(sites().notes(SiteDeployment.PLAIN, USER), sites().notes(SiteDeployment.US, USER));
    }

    private List<String> answersUnder(String server, String copy) throws Exception {
        sites().startApplication(
                        copy,
                        site -> List.of(server.replace("ADDRESS", "127.0.0.1:" + site.port())
                                .split(" ", -1)));
        try {
            SiteVisitor visitor = sites().visitor(copy, USER);
            assertEquals("200 5000000", visitor.upload(5_000_000));
            List<String> answers = Stream.of("/job", "/on_commit", "/durable", "/failed", "/library")
                    .map(visitor::post)
                    .toList();
            awaitNoHolds(USER);
            return answers;
        } finally {
            sites().startApplication(copy, this::command);
        }
    }
}
