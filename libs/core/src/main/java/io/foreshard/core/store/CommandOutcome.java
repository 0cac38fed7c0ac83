package io.foreshard.core.store;

import java.util.Optional;

/**
 * What a store answered to a command.
 *
 * @param done whether it is so now, by this command or an earlier one; false if it was refused and nothing changed
 * @param record the owner record afterwards
 * @param version of the copy held afterwards, 0 if it holds none; the final version when it is frozen
 * @param finalCopy what FREEZE answers when it is done: the copy that no write will change any more; absent
 *     if none is held, perhaps if it is of the version that the target is known to hold, and for every other command
 * @param why what was in the way, if it was not the owner record
 */
public record CommandOutcome(
        boolean done, OwnerRecord record, long version, Optional<ItemSnapshot> finalCopy, Optional<String> why) {

    public CommandOutcome(boolean done, OwnerRecord record, long version, Optional<ItemSnapshot> finalCopy) {
        this(done, record, version, finalCopy, Optional.empty());
    }

    /** Without a copy. */
    public CommandOutcome(boolean done, OwnerRecord record, long version) {
        this(done, record, version, Optional.empty());
    }
}
