package io.foreshard.core.access;

/**
 * What is known of one item in {@link Floors}. Changes are numbered within its bucket. Immutable.
 *
 * @param atMillis when it was last raised
 * @param closed whether its home was about to change then
 * @param change the latest one
 * @param knownSinceChange every later one is known
 * @param forgottenUntilMillis until when more may have been known of the item than is now
 */
record Floor(
        long item,
        ItemVersion itemVersion,
        long atMillis,
        boolean closed,
        long change,
        long knownSinceChange,
        long forgottenUntilMillis) {

    boolean admitsFill(ItemVersion read, long token) {
        boolean nothingSince = change <= token;
        boolean allSinceIsKnown = knownSinceChange <= token;
        return !read.mayPrecede(itemVersion) && (nothingSince || (allSinceIsKnown && !closesTo(read)));
    }

    boolean admitsCopy(ItemVersion copied, long readAtMillis) {
        boolean allIsKnown = readAtMillis >= forgottenUntilMillis;
        return allIsKnown && !supersedes(copied, readAtMillis);
    }

    boolean supersedes(ItemVersion copied, long readAtMillis) {
        return copied.mayPrecede(itemVersion) || (readAtMillis < atMillis && closesTo(copied));
    }

    private boolean closesTo(ItemVersion other) {
        return closed && other.epoch() <= itemVersion.epoch();
    }

    /** Unless the home has just answered it, this state may be the older one. All that was read until now is then in doubt. */
    private Floor ofOtherLife(ItemVersion to, long nowMillis, boolean closing, boolean fresh, long nextChange) {
        long at = Math.max(atMillis, nowMillis);
        return fresh
                ? new Floor(item, to, at, closing, nextChange, knownSinceChange, Long.MIN_VALUE)
                : new Floor(item, to, at, closing, nextChange, nextChange, at);
    }

    /** An echo of what is known changes nothing: it spoils no fill under way, and reopens nothing. */
    Floor raised(ItemVersion to, long nowMillis, boolean closing, long token, long nextChange) {
        int order = to.compareTo(itemVersion);
        boolean fresh = change <= token;
        if (to.mayPrecede(itemVersion) && itemVersion.mayPrecede(to)) {
            return ofOtherLife(to, nowMillis, closing, fresh, nextChange);
        }
        long forgotten = fresh && order >= 0 ? Long.MIN_VALUE : forgottenUntilMillis;
        if (order > 0 || (order == 0 && (closing || (closed && fresh)))) {
            long at = Math.max(atMillis, nowMillis);
            return new Floor(item, to, at, closing, nextChange, knownSinceChange, forgotten);
        }
        return forgotten == forgottenUntilMillis
                ? this
                : new Floor(item, itemVersion, atMillis, closed, change, knownSinceChange, forgotten);
    }
}
