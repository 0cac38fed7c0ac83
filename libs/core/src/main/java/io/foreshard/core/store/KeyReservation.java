package io.foreshard.core.store;

/**
 * Gives a writer a turn at a key that others keep changing. A transaction reads, computes and writes, so a distant region would always find the key changed. After
 * repeated conflicts, its conditional write reserves the key, and the store refuses all other writes until it has written or the time is over. Safety rests on
 * the versions alone, so a reservation that is lost or not carried along by a move costs only another round. Immutable.
 *
 * @param holder 0 if the key is free
 * @param untilMillis by the store's clock; nobody else may reserve the key before that, even if it is free
 */
public record KeyReservation(long holder, long untilMillis) {

    public static final KeyReservation NONE = new KeyReservation(0, 0);

    /** The writers that have waited get this long before the next reservation. The stores' scripts have the same number. */
    private static final long PAUSE_MILLIS = 50;

    /** What a conditional write asks for in case of a conflict. */
    public record Request(long holder, long millis) {

        public static final Request NONE = new Request(0, 0);

        /** It is below the time for which a refused write waits by default. */
        private static final long MAX_MILLIS = 1_500;

        /** Returns a request that covers the next round of a writer whose rounds take this long. */
        public static Request forRound(long holder, long roundMillis) {
            return new Request(holder, Math.min(MAX_MILLIS, 3 * roundMillis / 2 + PAUSE_MILLIS));
        }
    }

    public boolean refuses(Request request, long nowMillis) {
        return holder != 0 && holder != request.holder() && nowMillis < untilMillis;
    }

    /** Returns the reservation after a write that it has not refused. */
    public KeyReservation after(Request request, boolean isConflict, long nowMillis) {
        boolean isOwn = request.holder() != 0 && request.holder() == holder;
        if (isConflict && request.holder() != 0 && (isOwn || nowMillis >= untilMillis)) {
            return new KeyReservation(request.holder(), nowMillis + request.millis());
        }
        return isOwn ? new KeyReservation(0, nowMillis + PAUSE_MILLIS) : this;
    }
}
