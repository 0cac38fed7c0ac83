package io.foreshard.cli.inspect;

import io.foreshard.cli.Deployment;
import io.foreshard.cli.DeploymentCommand;
import io.foreshard.core.PartitionId;
import io.foreshard.operations.Operations;
import io.foreshard.operations.OperationsJson;
import io.foreshard.operations.Words;
import io.foreshard.operations.sizes.PartitionCustomers;
import io.foreshard.runtime.TextTable;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "customers",
        description =
                "Lists the customers whose keys or rows live in a partition, the largest first. It reads the size of every key and row there.",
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
        if (limit < 1 || limit > PartitionCustomers.MAX_LIMIT) {
            throw wrongUse("--limit " + limit + ": expected 1 to " + PartitionCustomers.MAX_LIMIT);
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
        out().println(partition + " has data of " + Words.count(customers.count(), "customer") + "."
                + (customers.count() > limit ? " These are the largest, and --limit shows more." : ""));
        if (customers.count() > 0) {
            print(customers.largest());
        }
        return 0;
    }

    private void print(List<PartitionCustomers.Entry> customers) {
        boolean withRows = customers.stream().anyMatch(customer -> customer.rowBytes() > 0);
        TextTable table = withRows
                ? new TextTable("CUSTOMER", "KEYS", "SIZE", "OF THAT IN TABLES")
                : new TextTable("CUSTOMER", "KEYS", "SIZE");
        for (PartitionCustomers.Entry entry : customers) {
            String keys = Words.number(entry.keys());
            String size = Words.bytes(entry.bytes() + entry.rowBytes());
            if (withRows) {
                table.add(entry.customer(), keys, size, Words.bytes(entry.rowBytes()));
            } else {
                table.add(entry.customer(), keys, size);
            }
        }
        table.print(out());
    }
}
