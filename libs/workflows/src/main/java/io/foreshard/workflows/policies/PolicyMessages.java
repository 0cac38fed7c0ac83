package io.foreshard.workflows.policies;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.foreshard.configuration.policies.PolicyJson;
import io.foreshard.core.policy.PolicyVersion;
import io.foreshard.core.policy.PolicyVersion.Position;
import io.foreshard.core.policy.PublishedPolicies;
import io.foreshard.runtime.VisibleText;
import io.foreshard.schemas.PlacementPolicy;
import io.foreshard.schemas.codec.RecordCodec;
import io.foreshard.schemas.codec.RecordKeys;
import io.foreshard.schemas.codec.SchemaSource;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.header.Header;

/** Converts between versions of policies and the records of their topic. The version travels in a header, which other readers ignore. Thread-safe. */
final class PolicyMessages {

    private static final String VERSION_HEADER = "foreshard-policy-version";
    private static final int VERSION_BYTES = 3 * Long.BYTES;

    private final RecordCodec<PlacementPolicy> codec;

    PolicyMessages(SchemaSource schemas) {
        this.codec = RecordCodec.of(PlacementPolicy.class, schemas);
    }

    ProducerRecord<byte[], byte[]> encode(String topic, PolicyVersion version) {
        PlacementPolicy policy = version.content()
                .map(PolicyJson::parse)
                .orElseGet(() -> PlacementPolicy.newBuilder()
                        .setId(version.name())
                        .setDeleted(true)
                        .setUpdatedAt(version.number())
                        .build());
        byte[] header = new byte[VERSION_BYTES];
        ByteBuffer.wrap(header)
                .putLong(version.number())
                .putLong(version.imported().offset())
                .putLong(version.imported().timestampMillis());
        var record = new ProducerRecord<>(topic, RecordKeys.of(policy), codec.encode(policy));
        record.headers().add(VERSION_HEADER, header);
        return record;
    }

    /** @param records all of the topic, in their order */
    PolicyTopic.Content decode(List<ConsumerRecord<byte[], byte[]>> records) {
        PublishedPolicies policies = new PublishedPolicies();
        Map<String, String> unreadable = new TreeMap<>();
        for (ConsumerRecord<byte[], byte[]> record : records) {
            String key = record.key() == null ? "" : new String(record.key(), UTF_8);
            Consumer<String> refuse = why -> unreadable.put(
                    key, VisibleText.of("record " + record.offset() + " with key '" + key + "' has no effect: " + why));
            unreadable.remove(key);
            if (record.value() == null) {
                policies.add(key, null, new Position(record.offset(), record.timestamp()));
                continue;
            }
            try {
                codec.tryDecode(record.value(), record.headers())
                        .ifDecodedOrElse(
                                policy -> add(record, policy, policies), rejected -> refuse.accept(rejected.detail()));
            } catch (IllegalArgumentException e) {
                refuse.accept(String.valueOf(e.getMessage()));
            }
        }
        return new PolicyTopic.Content(policies, List.copyOf(unreadable.values()));
    }

    private static void add(ConsumerRecord<byte[], byte[]> record, PlacementPolicy policy, PublishedPolicies policies) {
        String content = policy.getDeleted() ? null : PolicyJson.text(policy);
        Header header = record.headers().lastHeader(VERSION_HEADER);
        if (header == null || header.value() == null || header.value().length < VERSION_BYTES) {
            policies.add(policy.getId(), content, new Position(record.offset(), record.timestamp()));
        } else {
            ByteBuffer version = ByteBuffer.wrap(header.value());
            long number = version.getLong();
            policies.add(new PolicyVersion(
                    policy.getId(), number, content, new Position(version.getLong(), version.getLong())));
        }
    }
}
