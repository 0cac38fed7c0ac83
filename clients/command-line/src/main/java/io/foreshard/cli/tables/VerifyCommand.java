package io.foreshard.cli.tables;

import io.foreshard.cli.DeploymentCommand;
import io.foreshard.configuration.ForeshardConfiguration;
import io.foreshard.core.ItemId;
import io.foreshard.core.store.StoreException;
import io.foreshard.partitions.PartitionOptions;
import io.foreshard.partitions.tables.CustomerVerification;
import io.foreshard.partitions.tables.CustomerVerification.Report;
import io.foreshard.partitions.tables.CustomerVerification.Standing;
import io.foreshard.partitions.tables.CustomerVerification.TableRows;
import io.foreshard.workflows.recovery.OnDemandGuard.Tolerance;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

@Command(
        name = "verify",
        description = {
            "Runs the proofs of a move for one customer, and prints count and checksum of its rows in every partition. Changes nothing.",
            "The exit code is 1 unless exactly one partition is the home, or if a move or the deletion of an old copy would be refused.",
            "It is also 1 if a partition could not be checked, which a line with UNKNOWN says."
        })
final class VerifyCommand extends DeploymentCommand {

    @Parameters(paramLabel = "CUSTOMER[:GROUP]", description = "The customer; without a group, in every table group")
    private String customer = "";

    @Override
    protected int run() {
        ForeshardConfiguration configuration = deployment.configuration();
        List<PartitionOptions> partitions = OwnerCommand.partitions(configuration).stream()
                .map(partition -> deployment.optionsUnverifiedIf(partition, Tolerance.IF_NOT_EXAMINABLE))
                .toList();
        boolean clear = true;
        boolean found = false;
        for (ItemId item : items(configuration)) {
            out().println(item.key());
            List<Report> reports;
            try {
                reports = CustomerVerification.of(item, partitions);
            } catch (StoreException e) {
                if (!e.code().isRetryable()) {
                    throw e;
                }
                out().println("UNKNOWN " + e.getMessage());
                clear = false;
                continue;
            }
            boolean moving = reports.stream().anyMatch(report -> report.standing() == Standing.MOVING);
            List<Report> homes = reports.stream()
                    .filter(report -> report.standing() == Standing.HOME)
                    .toList();
            Optional<Report> home = homes.size() == 1 ? Optional.of(homes.get(0)) : Optional.empty();
            reports.forEach(report -> print(report, home));
            if (home.isEmpty()) {
                out().println((moving && homes.isEmpty() ? "UNKNOWN " : "FAILED  ") + withoutOneHome(homes, moving));
            }
            clear &= home.isPresent() && !moving;
            clear &= reports.stream().allMatch(report -> report.refusal().isEmpty());
            found |= reports.stream().anyMatch(report -> !report.tables().isEmpty());
        }
        if (clear && !found) {
            out().println("no partition has rows of " + customer);
        }
        return clear && found ? 0 : 1;
    }

    private List<ItemId> items(ForeshardConfiguration configuration) {
        if (configuration.tables().isEmpty()) {
            throw wrongUse("the configuration has no table group under tables:");
        }
        try {
            if (!customer.contains(":")) {
                return configuration.tables().keySet().stream()
                        .map(group -> new ItemId(customer, group))
                        .toList();
            }
            ItemId item = ItemId.parse(customer);
            return List.of(new ItemId(
                    item.customerId(),
                    OwnerCommand.group(configuration, item.itemId()).name()));
        } catch (IllegalArgumentException e) {
            throw wrongUse(String.valueOf(e.getMessage()));
        }
    }

    private static String withoutOneHome(List<Report> homes, boolean moving) {
        if (!homes.isEmpty()) {
            return "the customer has " + homes.size() + " homes, which all accept its writes: "
                    + homes.stream().map(Report::partition).toList() + "; one of them has failed over or was restored";
        }
        return moving
                ? "no partition is the customer's home at this moment; run this again when foreshard migrations shows"
                        + " that its move has ended"
                : "no partition is the customer's home; a store has failed over or was restored, and has lost a move";
    }

    /** @param home empty unless there is exactly one */
    private void print(Report report, Optional<Report> home) {
        String state = report.standing() == Standing.MOVING ? "UNKNOWN " : "ok      ";
        out().println(report.refusal()
                .map(why -> "BLOCKS  " + report.partition() + ": " + why)
                .orElseGet(() -> state + report.partition() + ": " + verdict(report, home)));
        int width = report.tables().stream()
                .mapToInt(rows -> rows.table().length())
                .max()
                .orElse(0);
        for (TableRows rows : report.tables()) {
            String table = rows.table() + " ".repeat(width - rows.table().length());
            out().printf("        %s %,10d rows, checksum %016x%n", table, rows.rows(), rows.checksum());
        }
    }

    private static String verdict(Report report, Optional<Report> home) {
        return switch (report.standing()) {
            case HOME -> "the home; no row that would stay references the customer's rows";
            case MOVING -> "a move of the customer is under way, so the proofs were not run";
            case ELSEWHERE ->
                oldCopy(report, home) + home.map(one -> arrival(report, one)).orElse("");
        };
    }

    private static String oldCopy(Report report, Optional<Report> home) {
        if (report.tables().isEmpty()) {
            return "has no rows of the customer";
        }
        if (home.isEmpty()) {
            return "has an old copy, which may be the last one";
        }
        return report.tables().equals(home.get().tables())
                ? "has an old copy that equals the home"
                : "has an old copy that may be deleted, and the home differs from it by now";
    }

    private static String arrival(Report report, Report home) {
        if (report.rehearsed()) {
            return "; the rows would arrive unchanged";
        }
        return home.refusal().isEmpty() ? "; its tables fit, and the rows are too many to try them" : "";
    }
}
