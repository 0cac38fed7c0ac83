package io.foreshard.cli.moves;

import io.foreshard.operations.Operations;
import java.time.Duration;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "cancel",
        description = "Aborts the migration of an item or a customer that is not committed yet, and waits for its end.")
public final class CancelCommand extends ActionCommand {

    @Parameters(paramLabel = "CUSTOMER[:ITEM]")
    private String item = "";

    @Option(names = "--timeout", paramLabel = "SECONDS", description = "How long to wait; default: ${DEFAULT-VALUE}")
    private long timeoutSeconds = 30;

    @Mixin
    private AuthorOptions author = new AuthorOptions();

    @Override
    String run(Operations operations) {
        return operations
                .cancel(deployment.itemOrCustomer(item), author.author(), Duration.ofSeconds(timeoutSeconds))
                .text();
    }
}
