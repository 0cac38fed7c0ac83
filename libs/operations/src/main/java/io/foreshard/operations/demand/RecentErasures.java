package io.foreshard.operations.demand;

import io.foreshard.operations.Servers;
import io.foreshard.operations.Words;
import io.foreshard.operations.kafka.TopicView;
import io.foreshard.schemas.CustomerQuery;
import io.foreshard.schemas.QueryKind;
import io.foreshard.schemas.codec.Topic;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.apache.kafka.clients.consumer.ConsumerRecord;

/**
 * Hides what the topics still hold of erased customers. It reads the queries that made the jobs forget them, because the marks in etcd have no time, and do
 * not exist for a customer that only the access logs name. Thread-safe.
 */
final class RecentErasures {

    /** A job that is behind publishes results of a customer until it reads the erasure. */
    private static final Duration MAX_JOB_DELAY = Duration.ofDays(1);

    /** Most of the records are the small queries of explain and status. */
    private static final TopicView.Bounds BOUNDS = new TopicView.Bounds(1_000_000, 50_000);

    private final TopicView<CustomerQuery, Erased> view;
    private final Duration period;

    private record Erased(String customer, Instant time) {}

    /** @param maxAge of the values that will be checked */
    RecentErasures(Servers servers, Duration maxAge) {
        this.view =
                new TopicView<>(servers, Topic.CUSTOMER_QUERIES, CustomerQuery.class, new LastPerCustomer(), BOUNDS);
        this.period = maxAge.plus(MAX_JOB_DELAY);
    }

    /** Returns the values whose origin is known to lie after the last erasure of their customer. */
    <V> List<V> withoutErased(
            List<V> values,
            Function<V, String> customer,
            Function<V, Instant> origin,
            Instant now,
            Consumer<String> onGap) {
        if (values.isEmpty()) {
            return values;
        }
        TopicView.Content<Erased> content = view.read(now.minus(period));
        Instant unknownUntil = Objects.requireNonNullElse(content.missingUntil(), Instant.MIN);
        List<V> checkable = values.stream()
                .filter(value -> origin.apply(value).isAfter(unknownUntil))
                .toList();
        if (checkable.size() < values.size()) {
            onGap.accept("Nothing from before " + Words.time(unknownUntil)
                    + " is listed, because there are too many queries to find the erasures of that time.");
        }
        Map<String, Instant> erased =
                content.values().stream().collect(Collectors.toMap(Erased::customer, Erased::time));
        return checkable.stream()
                .filter(value -> origin.apply(value).isAfter(erased.getOrDefault(customer.apply(value), Instant.MIN)))
                .toList();
    }

    private record LastPerCustomer() implements TopicView.Reduction<CustomerQuery, Erased> {

        @Override
        public Optional<Erased> valueOf(CustomerQuery query, ConsumerRecord<byte[], byte[]> record) {
            return query.getKind() == QueryKind.ERASE
                    ? Optional.of(new Erased(query.getCustomerId(), Instant.ofEpochMilli(query.getTimestamp())))
                    : Optional.empty();
        }

        @Override
        public String keyOf(Erased erased) {
            return erased.customer;
        }

        @Override
        public boolean replaces(Erased added, Erased known) {
            return added.time.isAfter(known.time);
        }
    }
}
