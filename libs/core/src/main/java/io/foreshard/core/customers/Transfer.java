package io.foreshard.core.customers;

import io.foreshard.core.Home;
import io.foreshard.core.PartitionId;
import java.util.Optional;

/**
 * What a store remembers of the attempt that has marked its record of a customer. Immutable.
 *
 * @param former the record that an abort restores
 * @param position that the target has reached
 */
public record Transfer(long attempt, Optional<Home> former, Stage stage, KeyPosition position) {
    private static final int WORDS = 6;

    /** The stores keep these names. */
    public enum Stage {
        /** The target deletes what earlier stays of the customer have left there. */
        CLEARING,
        COPYING,
        /** The attempt is aborted, and the target deletes its copies. */
        DROPPING
    }

    Transfer in(Stage next, KeyPosition reached) {
        return new Transfer(attempt, former, next, reached);
    }

    /** Returns the text that a store keeps. The key comes last, since it may contain spaces. */
    public String encode() {
        String home =
                former.map(one -> one.partition().name() + " " + one.epoch()).orElse(" ");
        return attempt + " " + home + " " + stage + " " + position.pass() + " " + position.after();
    }

    public static Transfer decode(String text) {
        String[] words = text.split(" ", WORDS);
        Optional<Home> former = words[1].isEmpty()
                ? Optional.empty()
                : Optional.of(new Home(new PartitionId(words[1]), Long.parseLong(words[2])));
        return new Transfer(
                Long.parseLong(words[0]),
                former,
                Stage.valueOf(words[3]),
                new KeyPosition(Long.parseLong(words[4]), words[5]));
    }
}
