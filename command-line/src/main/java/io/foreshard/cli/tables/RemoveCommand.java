package io.foreshard.cli.tables;

import java.io.PrintWriter;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

@Command(
        name = "remove",
        mixinStandardHelpOptions = true,
        description = "Takes the triggers off again. The tables and their rows stay as they are.")
final class RemoveCommand implements Callable<Integer> {

    @Mixin
    private TableOwner owner = new TableOwner();

    @Spec
    private CommandSpec spec = CommandSpec.create();

    @Option(names = "--dry-run", description = "Changes nothing: prints the SQL for each partition")
    private boolean dryRun;

    @Override
    public Integer call() {
        PrintWriter out = spec.commandLine().getOut();
        // A partition that knows of no move would otherwise lose its fence before another one refuses.
        owner.forEach((id, installation) -> installation.requireRemovable());
        owner.forEach((id, installation) -> {
            if (dryRun) {
                out.println("-- partition " + id + "\n" + installation.removalScript());
            } else {
                installation.remove();
                out.println("ok      " + id + ": removed");
            }
        });
        out.flush();
        return 0;
    }
}
