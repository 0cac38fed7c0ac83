package io.foreshard.core.store;

/**
 * What a store keeps in place of the records that it has forgotten. Each number only grows. Immutable.
 *
 * @param moves no migration up to this epoch may begin to copy or freeze an item here any more
 * @param homes every change of a customer's home and every retirement up to this epoch has ended, so its late steps are refused
 * @param versionFloor see {@link ForgettingRules}
 */
public record Horizon(long moves, long homes, long versionFloor) {
    /** A store that has forgotten nothing has this one. */
    public static final Horizon NONE = new Horizon(0, 0, 0);

    public Horizon atLeast(Horizon other) {
        return new Horizon(
                Math.max(moves, other.moves), Math.max(homes, other.homes), Math.max(versionFloor, other.versionFloor));
    }

    /** Returns whether a command comes too late. Only these two kinds can do harm without a role that an earlier command of their attempt has left. */
    public boolean refuses(OwnerRecord own, StoreCommand command) {
        long attempt = command.fence().epoch();
        boolean begins =
                command.kind() == StoreCommand.Kind.FREEZE || command.kind() == StoreCommand.Kind.INSTALL_SHADOW;
        return begins && attempt > own.fence().epoch() && attempt <= moves;
    }

    /** Returns whether a step of the change of a home, or of the retirement, with this epoch comes too late. */
    public boolean refusesChange(long epoch) {
        return epoch <= homes;
    }

    /** Returns whether a record holds nothing but a fence that this horizon has made needless. */
    public boolean replaces(OwnerRecord own, long heldVersion) {
        long fence = own.fence().epoch();
        return own.role() == Role.INHERIT && heldVersion == 0 && fence > 0 && fence <= moves;
    }
}
