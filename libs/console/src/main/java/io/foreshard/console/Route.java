package io.foreshard.console;

import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;

/**
 * One operation of the API. The server checks requests against it, and the OpenAPI document is generated from it. Immutable.
 *
 * @param name the path below {@link #PREFIX}
 * @param parameters of the query for a question, and of the JSON body for an action
 * @param answer the record that it returns, or that of the list's elements
 */
record Route(
        Kind kind,
        String name,
        String summary,
        List<Parameter> parameters,
        Class<? extends Record> answer,
        boolean answersList,
        Function<Call, Object> handler) {

    static final String PREFIX = "/api/v1/";

    /** How a route is called and run. */
    enum Kind {
        /** A GET that needs no server, so it is answered even while all threads wait for one. */
        IMMEDIATE,
        /** A GET whose answer is the same for all users. */
        QUESTION,
        /** A POST that only operators may send. */
        ACTION;

        String method() {
            return this == ACTION ? "POST" : "GET";
        }
    }

    /** All parameters are text. */
    record Parameter(String name, boolean required, String description) {}

    /** The caller and the parameters of one request. */
    record Call(Session session, Map<String, String> values) {

        /** Returns a required parameter. */
        String get(Parameter parameter) {
            return Objects.requireNonNull(values.get(parameter.name()), parameter.name());
        }

        Optional<String> find(Parameter parameter) {
            return Optional.ofNullable(values.get(parameter.name()));
        }
    }

    /**
     * An unknown parameter is refused because it could change the meaning: a misspelled region would pause all regions.
     *
     * @throws IllegalArgumentException if a parameter is unknown, empty or missing
     */
    Call call(Session session, Map<String, String> values) {
        List<String> known = parameters.stream().map(Parameter::name).toList();
        values.forEach((given, value) -> {
            if (!known.contains(given)) {
                throw new IllegalArgumentException("unknown parameter '" + given + "'; " + name + " takes " + known);
            }
            if (value.isEmpty()) {
                throw new IllegalArgumentException("the parameter '" + given + "' is empty");
            }
        });
        for (Parameter parameter : parameters) {
            if (parameter.required() && !values.containsKey(parameter.name())) {
                throw new IllegalArgumentException("the parameter '" + parameter.name() + "' is missing");
            }
        }
        return new Call(session, Map.copyOf(values));
    }
}
