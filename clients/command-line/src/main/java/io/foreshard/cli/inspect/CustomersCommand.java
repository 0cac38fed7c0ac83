package io.foreshard.cli.inspect;

import io.foreshard.cli.Deployment;
import io.foreshard.cli.DeploymentCommand;
import io.foreshard.core.PartitionId;
import io.foreshard.operations.Operations;
import io.foreshard.operations.OperationsJson;
import io.foreshard.operations.Words;
import io.foreshard.operations.sizes.PartitionCustomers;
import io.foreshard.runtime.TextTable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "customers",
        description =
                "Lists the customers whose keys live in a partition, the largest first. It reads the size of every key there. Rows of table groups do not count.",
        footerHeading = "%nExamples:%n",
        footer = {"  foreshard customers eu-1", "  foreshard customers eu-1 --limit 1000 --json"})
public final class CustomersCommand extends DeploymentCommand {

    @Parameters(paramLabel = "PARTITION")
    private String partition = "";

    @Option(names = "--limit", paramLabel = "N", description = "Only the largest N; default: ${DEFAULT-VALUE}")
    private int limit = 20;

    @Option(names = "--json", description = "As a JSON object")
    private boolean json;

    @Override
    protected int run() {
        if (limit < 1) {
            throw wrongUse("--limit must be at least 1");
        }
        PartitionCustomers customers;
        try (Operations operations = deployment.operations()) {
            PartitionId id = Deployment.known(deployment.configuration(), partition);
            customers = operations.customers(id, limit);
        }
        if (json) {
            out().println(OperationsJson.text(customers));
            return 0;
        }
        out().println(partition + " has keys of " + Words.count(customers.count(), "customer") + "."
                + (customers.count() > limit ? " These are the largest, and --limit shows more." : ""));
        if (customers.count() > 0) {
            TextTable table = new TextTable("CUSTOMER", "KEYS", "SIZE");
            customers
                    .largest()
                    .forEach(size -> table.add(size.customer(), Words.number(size.keys()), Words.bytes(size.bytes())));
            table.print(out());
        }
        return 0;
    }
}
