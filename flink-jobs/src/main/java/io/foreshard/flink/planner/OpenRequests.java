package io.foreshard.flink.planner;

import io.foreshard.core.migration.Probation;
import java.util.List;
import java.util.Optional;

/** The unanswered requests of an item's latest move: none, one, or a request on probation and its confirmation. Immutable. */
record OpenRequests(List<String> ids) {
    static final OpenRequests NONE = new OpenRequests(List.of());

    /** The planner's ids have no spaces, so a single id is stored as in earlier releases. */
    private static final String SEPARATOR = " ";

    /** Returns those that are open once this request is sent. */
    static OpenRequests after(String id) {
        return new OpenRequests(
                Probation.confirmedBy(id).map(first -> List.of(first, id)).orElse(List.of(id)));
    }

    static OpenRequests parse(String text) {
        return text.isEmpty() ? NONE : new OpenRequests(List.of(text.split(SEPARATOR, -1)));
    }

    String text() {
        return String.join(SEPARATOR, ids);
    }

    boolean isEmpty() {
        return ids.isEmpty();
    }

    OpenRequests without(String id) {
        return new OpenRequests(ids.stream().filter(open -> !open.equals(id)).toList());
    }

    /** Returns the request on probation, unless a confirmation of it is open. */
    Optional<String> unconfirmed() {
        return ids.size() == 1 ? Optional.of(ids.get(0)).filter(Probation::isRequestId) : Optional.empty();
    }
}
