package io.foreshard.sidecar.command;

import static io.foreshard.core.store.ItemValue.Type.ZSET;

import io.foreshard.core.store.ElementDraft;
import io.foreshard.core.store.Elements;
import io.foreshard.core.store.ItemValue;
import io.foreshard.sidecar.access.Drafts;
import io.foreshard.sidecar.command.CommandSection.Keys;
import io.foreshard.sidecar.command.SetAlgebra.Operation;
import io.foreshard.sidecar.items.Key;
import io.foreshard.sidecar.resp.Reply;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.function.DoubleBinaryOperator;

/** ZUNION, ZINTER, ZDIFF and their relatives. Redis reads their options only after it has checked the types of the keys. Belongs to one run of a command. */
final class SortedSetAlgebra {

    private final Operation operation;
    private final List<ElementDraft> inputs;
    private final List<Double> weights;
    private DoubleBinaryOperator aggregate = SetAlgebra::sum;
    private boolean withScores;

    private SortedSetAlgebra(Operation operation, List<ElementDraft> inputs) {
        this.operation = operation;
        this.inputs = inputs;
        this.weights = new ArrayList<>(Collections.nCopies(inputs.size(), 1.0));
    }

    static void addTo(CommandSection group) {
        add(group, "zunion", Operation.UNION);
        add(group, "zinter", Operation.INTERSECTION);
        add(group, "zdiff", Operation.DIFFERENCE);
        group.read("zintercard", -3, Keys.COUNTED, "Counts the members that all sorted sets have", arguments -> {
            List<Key> keys = keys(arguments, 1);
            return DraftCommands.read(
                    keys,
                    drafts ->
                            SetAlgebra.cardinality(inputs(keys, drafts), SetAlgebra.limit(arguments, 2 + keys.size())));
        });
    }

    private static void add(CommandSection group, String name, Operation operation) {
        String result = "the " + operation.name().toLowerCase(Locale.ROOT) + " of sorted sets";
        group.read(name, -3, Keys.COUNTED, "Returns " + result, arguments -> {
            List<Key> keys = keys(arguments, 1);
            return DraftCommands.read(keys, drafts -> {
                SortedSetAlgebra command = new SortedSetAlgebra(operation, inputs(keys, drafts));
                return command.reply(command.compute(arguments, 2 + keys.size(), /* stores= */ false));
            });
        });
        group.write(name + "store", -4, Keys.FIRST_AND_FURTHER, "Stores " + result, arguments -> {
            List<Key> keys = keys(arguments, 2);
            return DraftCommands.store(
                    arguments.key(1),
                    keys,
                    ZSET,
                    drafts -> new SortedSetAlgebra(operation, inputs(keys, drafts))
                            .compute(arguments, 3 + keys.size(), /* stores= */ true));
        });
    }

    private static List<Key> keys(Arguments arguments, int countIndex) throws CommandException {
        long count = arguments.integer(countIndex);
        if (count < 1) {
            throw new CommandException("ERR at least 1 input key is needed for '" + arguments.command() + "' command");
        }
        Arguments.requireSyntax(count < arguments.count() - countIndex);
        return arguments.keys(countIndex + 1, (int) count);
    }

    private static List<ElementDraft> inputs(List<Key> keys, Drafts drafts) {
        return keys.stream()
                .map(drafts::of)
                .map(draft -> draft.elements(
                        drafts.isUnread()
                                ? ZSET
                                : draft.type()
                                        .filter(ItemValue.Type.SET::equals)
                                        .orElse(ZSET)))
                .toList();
    }

    private Elements compute(Arguments arguments, int start, boolean stores) throws CommandException {
        boolean combines = operation != Operation.DIFFERENCE;
        for (int i = start; i < arguments.count(); i++) {
            if (combines && arguments.hasOption(i, "weights", inputs.size())) {
                for (int input = 0; input < inputs.size(); input++) {
                    weights.set(input, arguments.score(++i, "ERR weight value is not a float"));
                }
            } else if (combines && arguments.hasOption(i, "aggregate", 1)) {
                aggregate = aggregate(arguments.word(++i));
            } else {
                Arguments.requireSyntax(!stores && arguments.hasOption(i, "withscores", 0));
                withScores = true;
            }
        }
        return new SetAlgebra(inputs, weights, aggregate).compute(operation);
    }

    private static DoubleBinaryOperator aggregate(String name) throws CommandException {
        return switch (name) {
            case "sum" -> SetAlgebra::sum;
            case "min" -> (held, next) -> next < held ? next : held;
            case "max" -> (held, next) -> next > held ? next : held;
            default -> throw new CommandException(Arguments.SYNTAX);
        };
    }

    private Reply reply(Elements result) {
        ElementDraft sorted = ElementDraft.empty(ZSET);
        sorted.rewrite(result);
        return SortedSetCommands.members(sorted.ranks(0, -1, false), withScores);
    }
}
