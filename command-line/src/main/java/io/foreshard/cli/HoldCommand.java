package io.foreshard.cli;

import io.foreshard.core.ItemId;
import io.foreshard.partitions.etcd.ControlKeys;
import io.foreshard.partitions.etcd.EtcdClient;
import io.foreshard.runtime.VisibleText;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(name = "hold", description = "Lets migrations copy an item, but not switch its home until the hold ends.")
final class HoldCommand extends EtcdCommand {

    @Parameters(paramLabel = "CUSTOMER:ITEM")
    private String item = "";

    @Option(names = "--end", description = "Ends the hold: migrations that are ready complete")
    private boolean end;

    @Option(names = "--reason", paramLabel = "TEXT", description = "Why, for the other operators")
    private String reason = "by an operator";

    @Override
    String run(EtcdClient client) {
        ItemId id = ItemId.parse(item);
        ControlKeys keys = new ControlKeys(client);
        if (end) {
            keys.endHold(id);
            return VisibleText.of(item) + " is not held";
        }
        keys.hold(id, reason);
        return VisibleText.of(item) + " is held: migrations copy it and wait; end it with --end";
    }
}
