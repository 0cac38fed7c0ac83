package io.foreshard.cli.tables;

import java.io.PrintWriter;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

@Command(
        name = "check",
        mixinStandardHelpOptions = true,
        description =
                "Shows what keeps the rows from being migrated, each with the statement that helps. Changes nothing.")
final class CheckCommand implements Callable<Integer> {

    @Mixin
    private TableOwner owner = new TableOwner();

    @Spec
    private CommandSpec spec = CommandSpec.create();

    @Override
    public Integer call() {
        PrintWriter out = spec.commandLine().getOut();
        boolean clear = owner.check(out);
        owner.forEach((id, installation) -> out.println("ok      " + id + ": "
                + (installation.isInstalled() ? "installed" : "not installed yet; run foreshard tables install")));
        out.flush();
        return clear ? 0 : 1;
    }
}
