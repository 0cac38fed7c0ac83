package io.foreshard.flink.planner;

import io.foreshard.schemas.MigrationRequest;
import java.util.List;
import java.util.Optional;

/** The unanswered requests of an item's latest move: none, one, or a request on probation and its confirmation. Immutable. */
record OpenRequests(List<String> ids) {
    static final OpenRequests NONE = new OpenRequests(List.of());

    /** The planner's ids have no spaces. */
    private static final String SEPARATOR = " ";

    /** Returns those that are open once this request is sent. */
    static OpenRequests after(MigrationRequest request) {
        String confirmed = request.getConfirms();
        return new OpenRequests(confirmed == null ? List.of(request.getId()) : List.of(confirmed, request.getId()));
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

    /** Returns the open request, if there is exactly one. */
    Optional<String> sole() {
        return ids.size() == 1 ? Optional.of(ids.get(0)) : Optional.empty();
    }
}
