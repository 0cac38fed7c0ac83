package io.foreshard.cli.moves;

import io.foreshard.cli.DeploymentCommand;
import io.foreshard.controlplane.client.EtcdClient;
import io.foreshard.controlplane.controls.ControlKeys;
import io.foreshard.controlplane.controls.OperatorControls;
import io.foreshard.controlplane.controls.PauseName;
import io.foreshard.core.ItemId;
import io.foreshard.core.Region;
import io.foreshard.operations.Operations;
import io.foreshard.operations.actions.ActionResult;
import io.foreshard.operations.actions.Author;
import io.foreshard.runtime.VisibleText;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The commands that hold migrations back: each sets or removes one of the {@link ControlKeys}, which the executors watch. */
public final class ControlCommands {

    private ControlCommands() {}

    @Command(
            name = "hold",
            description = "Lets migrations copy an item or a customer, but not switch its home until the hold ends.")
    public static final class Hold extends ActionCommand {

        @Parameters(paramLabel = "CUSTOMER[:ITEM]")
        private String item = "";

        @Option(names = "--end", description = "Ends the hold: migrations that are ready complete")
        private boolean end;

        @Mixin
        private AuthorOptions author = new AuthorOptions();

        @Override
        String run(Operations operations) {
            ItemId id = deployment.itemOrCustomer(item);
            return end
                    ? operations.release(id, author.author()).text()
                    : operations.hold(id, author.author()).text() + "; end it with --end";
        }
    }

    @Command(name = "pause", description = "Stops new migrations and freezes, everywhere or for one region or item.")
    public static final class Pause extends ActionCommand {

        @Mixin
        private PauseScope scope = new PauseScope();

        @Mixin
        private AuthorOptions author = new AuthorOptions();

        @Override
        String run(Operations operations) {
            Author by = author.author();
            PauseName name = scope.name(this::wrongUse);
            if (name != null) {
                return operations.pauseNamed(name.text(), by).text() + "; end it with: foreshard resume --name " + name;
            }
            return scope.apply(
                            region -> operations.pause(region, by),
                            item -> operations.pauseItem(deployment.itemOrCustomer(item), by))
                    + "; end it with: foreshard resume";
        }
    }

    @Command(
            name = "resume",
            description = "Ends a pause; takes the same options. A pause with a name ends only by that name.")
    public static final class Resume extends ActionCommand {

        @Mixin
        private PauseScope scope = new PauseScope();

        @Override
        String run(Operations operations) {
            Author by = AuthorOptions.loginUser();
            PauseName name = scope.name(this::wrongUse);
            if (name != null) {
                return operations.resumeNamed(name.text(), by).text();
            }
            return scope.apply(
                            region -> operations.resume(region, by),
                            item -> operations.resumeItem(deployment.itemOrCustomer(item), by))
                    + "; foreshard status shows those that remain";
        }
    }

    @Command(
            name = "limit",
            description = {
                "Limits all running executors; without arguments it shows every limit, pause, hold and drain in force.",
                "Limits: max-migrations, max-frozen, copy-bytes-per-second."
            })
    public static final class Limit extends DeploymentCommand {

        private static final long NONE = -1;

        @Parameters(index = "0", arity = "0..1", paramLabel = "NAME")
        private String name = "";

        @Parameters(index = "1", arity = "0..1", paramLabel = "VALUE")
        private long value = NONE;

        @Option(names = "--end", description = "Removes the limit: the configured value applies again")
        private boolean end;

        @Mixin
        private AuthorOptions author = new AuthorOptions();

        @Override
        protected int run() {
            if (!name.isEmpty() && !ControlKeys.LIMITS.contains(name)) {
                throw wrongUse("no limit '" + name + "'; expected one of " + ControlKeys.LIMITS);
            }
            if (!name.isEmpty() && !end && value < 0) {
                throw wrongUse("limit " + name + ": expected a value of 0 or more, or --end");
            }
            try (EtcdClient client = deployment.etcd()) {
                ControlKeys keys = new ControlKeys(client, author.author().name());
                if (name.isEmpty()) {
                    show(keys.read());
                } else if (end) {
                    keys.unlimit(name);
                    out().println("the configured value of " + name + " applies again");
                } else {
                    keys.limit(name, value, author.author().reason());
                    out().println(name + " is " + value + " for every executor; remove it with --end");
                }
                return 0;
            }
        }

        private void show(OperatorControls set) {
            boolean nothing = set.equals(new OperatorControls(
                    false, Map.of(), Map.of(), Map.of(), Map.of(), Set.of(), Set.of(), Map.of(), false));
            if (nothing) {
                err().println("nothing is paused, held, drained or limited"); // programs read the lines alone
            }
            if (set.allPaused()) {
                out().println("pause\teverything");
            }
            set.pauses()
                    .forEach(pause -> pause.name()
                            .ifPresent(its -> out().println("pause\tname " + VisibleText.of(its) + "\t"
                                    + VisibleText.of(pause.reason()))));
            new TreeMap<>(set.regions())
                    .forEach((region, why) -> out().println("pause\tregion " + region + "\t" + why));
            new TreeMap<>(set.items())
                    .forEach((item, why) -> out().println("pause\t" + VisibleText.of(item) + "\t" + why));
            new TreeMap<>(set.held())
                    .forEach((item, why) -> out().println("hold\t" + VisibleText.of(item) + "\t" + why));
            new TreeMap<>(set.cancelled())
                    .forEach((item, one) ->
                            out().println("cancel\t" + VisibleText.of(item) + "\tmigration " + one.migrationId()));
            set.draining().stream()
                    .sorted()
                    .forEach(partition -> out().println("drain\t" + partition
                            + (set.evacuating().contains(partition) ? "\tevacuating" : "")));
            new TreeMap<>(set.limits()).forEach((limit, to) -> out().println("limit\t" + limit + "\t" + to));
        }
    }

    /** What a pause applies to: everything, unless a region or an item is named. */
    static final class PauseScope {

        @Option(names = "--region", paramLabel = "REGION", description = "Only migrations from or to this region")
        private String region = "";

        @Option(names = "--item", paramLabel = "CUSTOMER[:ITEM]", description = "Only this item or customer")
        private String item = "";

        @Option(
                names = "--name",
                paramLabel = "NAME",
                description = "A pause of everything that only a resume with this name ends")
        private @Nullable String name;

        /** Returns null if none was given. An empty name, as from an unset variable, is refused, since it would end the pause of somebody else. */
        @Nullable
        PauseName name(Function<String, RuntimeException> wrongUse) {
            if (name == null) {
                return null;
            }
            if (!region.isEmpty() || !item.isEmpty()) {
                throw wrongUse.apply("a pause with --name applies to everything; leave out --region and --item");
            }
            try {
                return new PauseName(name);
            } catch (IllegalArgumentException e) {
                throw wrongUse.apply("--name: " + e.getMessage());
            }
        }

        /** @param ofRegion gets null for everything */
        String apply(Function<@Nullable Region, ActionResult> ofRegion, Function<String, ActionResult> ofItem) {
            List<ActionResult> results = new ArrayList<>();
            if (!region.isEmpty() || item.isEmpty()) {
                results.add(ofRegion.apply(region.isEmpty() ? null : new Region(region)));
            }
            if (!item.isEmpty()) {
                results.add(ofItem.apply(item));
            }
            return results.stream().map(ActionResult::text).collect(Collectors.joining("; "));
        }
    }
}
