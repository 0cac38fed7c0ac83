package io.foreshard.stack.sites;

import io.foreshard.servers.ChildProcess;
import io.foreshard.servers.Programs;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;

/** Express 5, which passes the rejection of a handler to the handlers of errors. */
@Tag("release")
@Tag("stack")
class Express5SiteIT extends MiddlewareComparison {
    @Override
    List<String> command(Site site) {
        return List.of(Programs.require("node", "nodejs").toString(), "express_site.js", "express");
    }

    @Override
    void install() throws Exception {
        List<String> command = List.of(
                Programs.require("npm", "npm").toString(),
                "install",
                "--prefer-offline",
                "--no-audit",
                "--no-fund",
                "--ignore-scripts");
        Path folder = SiteDeployment.PROGRAMS;
        ChildProcess.run(
                ChildProcess.Spec.of("npm", command, folder, folder.resolve("npm.log")), Duration.ofMinutes(5));
    }
}
