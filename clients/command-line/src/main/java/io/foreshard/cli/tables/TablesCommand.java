package io.foreshard.cli.tables;

import io.foreshard.cli.CommandFailure;
import io.foreshard.cli.CommandGroup;
import io.foreshard.cli.Deployment;
import io.foreshard.cli.moves.SignUpCommand;
import io.foreshard.configuration.PartitionConfiguration;
import io.foreshard.controlplane.client.EtcdClient;
import io.foreshard.controlplane.controls.PolicyRegister;
import io.foreshard.controlplane.homes.EvacuationRegister;
import io.foreshard.controlplane.homes.FollowedGroups;
import io.foreshard.controlplane.shardmap.ShardMap;
import io.foreshard.core.DefaultRule;
import io.foreshard.core.PartitionId;
import io.foreshard.core.store.StoreException;
import io.foreshard.operations.Servers;
import io.foreshard.partitions.BusyRetry;
import io.foreshard.partitions.PartitionOptions;
import io.foreshard.partitions.tables.Leftover;
import io.foreshard.partitions.tables.SequenceWarnings;
import io.foreshard.partitions.tables.SharedCopies;
import io.foreshard.partitions.tables.TableGroupInstallation;
import io.foreshard.runtime.Backoff;
import io.foreshard.runtime.VisibleText;
import io.foreshard.workflows.recovery.OnDemandGuard.Tolerance;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(
        name = "tables",
        description = "Prepares your own PostgreSQL tables, so that customers' rows can be migrated.",
        subcommands = {
            SuggestCommand.class,
            TablesCommand.SetUp.class,
            TablesCommand.Check.class,
            TablesCommand.Install.class,
            SequencesCommand.class,
            SignUpCommand.class,
            VerifyCommand.class,
            SharedChangeCommand.class,
            TablesCommand.Remove.class
        })
public final class TablesCommand extends CommandGroup {

    private static final int INSTALL_ATTEMPTS = 4;

    /** The application's statements wait behind an attempt, and catch up in this time. */
    private static final Duration INSTALL_PAUSE = Duration.ofSeconds(3);

    @Command(
            name = "check",
            description =
                    "Shows what keeps the rows from being migrated, each with the statement that helps. Changes nothing.",
            exitCodeListHeading = "%nExit codes:%n",
            exitCodeList = {
                "0:Nothing BLOCKS. There may be warnings, and the group may be installed nowhere yet.",
                "1:Something BLOCKS, or an error.",
                "2:Wrong use."
            })
    static final class Check extends OwnerCommand {

        @Override
        protected int run() {
            AtomicBoolean clear = new AtomicBoolean(check());
            withPartitions(partitions -> {
                boolean anywhere = partitions.values().stream().anyMatch(TableGroupInstallation::isInstalled);
                partitions.forEach((id, installation) -> {
                    if (!anywhere) {
                        out().println("ok      " + id + ": not installed yet; run foreshard tables install");
                    } else if (!checkFence(id, installation)) {
                        clear.set(false);
                    }
                });
                if (anywhere && clear.get()) {
                    clear.set(compare(partitions)
                            && checkSequences(partitions)
                            && report(SharedCopies.check(partitions)));
                }
            });
            return clear.get() ? 0 : 1;
        }

        /** Returns whether the sequences are known to give each id once. */
        private boolean checkSequences(Map<PartitionId, TableGroupInstallation> partitions) {
            List<String> names = SequenceWarnings.unseparated(partitions);
            names.forEach(name -> out().println(
                            "BLOCKS  sequence " + VisibleText.of(name) + " may give an id twice; see its warning"));
            return names.isEmpty();
        }

        /** Prints what the proof of a move would find between the first partition and each other one, and returns whether that is nothing. */
        private boolean compare(Map<PartitionId, TableGroupInstallation> partitions) {
            var source = partitions.entrySet().iterator().next();
            List<String> differences = partitions.entrySet().stream()
                    .skip(1)
                    .flatMap(target -> target
                            .getValue()
                            .differenceFrom(source.getValue())
                            .map(why -> "BLOCKS  " + source.getKey() + " to " + target.getKey() + ": " + why)
                            .stream())
                    .toList();
            differences.forEach(out()::println);
            return differences.isEmpty();
        }

        /** Prints the state of the fence in one partition, and returns whether it is in order. */
        private boolean checkFence(PartitionId id, TableGroupInstallation installation) {
            Optional<String> fault = installation.isInstalled()
                    ? installation.fault()
                    : Optional.of("the group is installed in other partitions only, so this one accepts all customers");
            if (fault.isPresent()) {
                out().println("BLOCKS  " + id + ": " + fault.get());
                out().println("        run foreshard tables install");
            } else {
                out().println("ok      " + id + ": installed");
            }
            return fault.isEmpty();
        }
    }

    @Command(
            name = "install",
            description =
                    "Adds triggers to the tables that refuse writes for customers who are elsewhere, or updates them.",
            exitCodeListHeading = "%nExit codes:%n",
            exitCodeList = {
                "0:Installed in all partitions, perhaps with warnings or with shared rows that differ. With --dry-run nothing was checked.",
                "1:Something BLOCKS and nothing was changed, or an error, after which you run it again.",
                "2:Wrong use."
            })
    static final class Install extends Installing {
        @Option(names = "--dry-run", description = "Changes nothing: prints the SQL for each partition")
        private boolean dryRun;

        /** A store that is to replace a partition needs its fence before {@code reconcile} can accept it. */
        @Override
        PartitionOptions options(PartitionConfiguration partition) {
            return deployment.optionsUnverifiedIf(partition, Tolerance.IF_NOT_ACCEPTED);
        }

        @Override
        protected int run() {
            installEverywhere(dryRun);
            return 0;
        }
    }

    @Command(
            name = "set-up",
            description = {
                "Does all that a new group needs: creates the missing indexes, separates the sequences, installs the triggers and adopts the rows.",
                "The application can continue meanwhile. Run it again after you have changed the group or added a partition."
            })
    static final class SetUp extends Installing {
        @Option(
                names = "--partition",
                required = true,
                paramLabel = "PARTITION",
                description = "Where most customers are, and new ones unless they sign up")
        private String partition = "";

        @Option(
                names = "--ranges",
                description =
                        "Gives each partition a range of every sequence and keeps its increment, which Hibernate's ddl-auto=validate checks")
        private boolean ranges;

        @Override
        protected int run() {
            PartitionId home = Deployment.known(deployment.configuration(), partition);
            forEachPartition((id, installation) -> installation.createIndexes(statement -> {
                out().println("running " + id + ": " + VisibleText.of(statement));
                out().flush();
            }));
            separateSequences(ranges, OptionalInt.empty(), false);
            installEverywhere(false);
            new GroupAdoption(deployment, groupName(), out()).adoptAt(home.name());
            return 0;
        }
    }

    abstract static class Installing extends OwnerCommand {
        void installEverywhere(boolean dryRun) {
            if (!dryRun && !check()) {
                throw new CommandFailure("nothing was installed: first correct what BLOCKS");
            }
            forEachPartition((id, installation) -> {
                Optional<PartitionId> home = home(installation.group());
                if (dryRun) {
                    out().println("-- partition " + id + "\n" + installation.script(home));
                } else {
                    install(installation, home);
                    out().println("ok      " + id + ": installed");
                }
            });
            if (!dryRun) {
                notePolicies();
                withPartitions(partitions -> report(SharedCopies.mark(partitions)));
            }
        }

        private void notePolicies() {
            try (Servers servers = deployment.servers().toleratingMissingSteps()) {
                List<String> policies =
                        new PolicyRegister(servers.etcd()).read().names();
                if (!policies.isEmpty()) {
                    out().println(
                                    VisibleText.of(
                                            "NOTE    the fence obeys the policies " + policies
                                                    + ": a new customer whom they forbid in the adopted partition needs a sign-up before its first row"));
                }
            }
        }

        /** Returns where the group was adopted, if it was. A repair may need the installation before {@code init} can take its steps. */
        private Optional<PartitionId> home(String group) {
            try (Servers servers = deployment.servers().toleratingMissingSteps()) {
                EtcdClient client = servers.etcd();
                Set<PartitionId> handovers = new EvacuationRegister(client).handovers();
                if (!handovers.isEmpty()) {
                    // The installation would open a partition for new customers that the handover has closed.
                    throw new CommandFailure(handovers + " is leaving the default rule at this moment; try again");
                }
                return new ShardMap(client).rule().map(DefaultRule::tableGroups).map(groups -> groups.get(group));
            }
        }
    }

    @Command(name = "remove", description = "Takes the triggers off again. The tables and their rows stay as they are.")
    static final class Remove extends OwnerCommand {

        @Option(names = "--dry-run", description = "Changes nothing: prints the SQL for each partition")
        private boolean dryRun;

        @Override
        protected int run() {
            // A partition that knows of no move would otherwise lose its fence before another one refuses.
            forEachPartition((id, installation) -> installation.requireRemovable());
            forEachPartition((id, installation) -> {
                if (dryRun) {
                    out().println("-- partition " + id + "\n" + installation.removalScript());
                } else {
                    installation.remove();
                    out().println("ok      " + id + ": removed");
                }
            });
            if (!dryRun) {
                unmark();
                printLeftovers();
            }
            return 0;
        }

        /** No application can follow a group without its fence, so a later installation has to wait for one again. The owner of the tables may have no access to etcd. */
        private void unmark() {
            try (EtcdClient etcd = deployment.etcd()) {
                new FollowedGroups(etcd).unmark(groupName());
            } catch (RuntimeException e) {
                err().println(VisibleText.of("WARNING etcd may still say that an application follows the group: "
                        + e.getMessage() + "; run this command again before you install the group again"));
            }
        }

        /** The removal has succeeded, so a failure here does not change the exit code. */
        private void printLeftovers() {
            try {
                withPartitions(partitions -> Leftover.of(partitions).forEach(this::print));
            } catch (StoreException e) {
                err().println(VisibleText.of("UNKNOWN what stays: " + e.getMessage() + "; run this command again"));
            }
        }

        private void print(PartitionId id, List<Leftover> leftovers) {
            for (Leftover leftover : leftovers) {
                out().println("stays   " + id + ": " + VisibleText.of(leftover.what()));
                leftover.statements().forEach(sql -> out().println("        " + VisibleText.of(sql)));
            }
        }
    }

    /** A second run of the command would lock the partitions again that are done, and need all of them to be free. So a busy one is tried again here. */
    private static void install(TableGroupInstallation installation, Optional<PartitionId> home) {
        try {
            boolean _ = new BusyRetry(INSTALL_ATTEMPTS, Backoff.constant(INSTALL_PAUSE)).get(() -> {
                installation.install(home);
                return true;
            });
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new CommandFailure("interrupted; run the command again", e);
        }
    }
}
