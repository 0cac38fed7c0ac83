package io.foreshard.workflows.policies;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.MappingIterator;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.google.common.hash.Hashing;
import com.google.common.hash.HashingOutputStream;
import io.foreshard.configuration.policies.PolicyJson;
import io.foreshard.core.policy.PolicyVersion;
import io.foreshard.core.policy.PolicyVersions;
import io.foreshard.core.store.Bytes;
import io.foreshard.core.store.StoreException;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.zip.GZIPInputStream;
import java.util.zip.GZIPOutputStream;

/**
 * The versions of all policies as a store keeps them: one JSON object per line, compressed with gzip. Immutable.
 *
 * @param digest covers the lines before compression, so that it is the same in every process
 */
record SnapshotBody(String digest, Bytes bytes) {
    private static final ObjectMapper JSON = new ObjectMapper();

    static SnapshotBody of(PolicyVersions versions) {
        var compressed = new ByteArrayOutputStream();
        String digest;
        try (var lines = new HashingOutputStream(Hashing.sha256(), new GZIPOutputStream(compressed))) {
            for (PolicyVersion version : versions.byName().values()) {
                lines.write((encode(version) + "\n").getBytes(StandardCharsets.UTF_8));
            }
            digest = lines.hash().toString();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return new SnapshotBody(digest, Bytes.wrap(compressed.toByteArray()));
    }

    /** @throws StoreException BROKEN if the bytes are damaged */
    static PolicyVersions versionsIn(Bytes bytes) {
        try (var lines = new GZIPInputStream(new ByteArrayInputStream(bytes.array()));
                MappingIterator<JsonNode> nodes = JSON.readerFor(JsonNode.class).readValues(lines)) {
            List<PolicyVersion> versions = new ArrayList<>();
            while (nodes.hasNextValue()) {
                versions.add(decode(nodes.nextValue()));
            }
            return PolicyVersions.NONE.with(versions);
        } catch (IOException | IllegalArgumentException e) {
            throw new StoreException(StoreException.Code.BROKEN, "the snapshot of the policies is damaged", e);
        }
    }

    private static JsonNode encode(PolicyVersion version) {
        return JSON.createObjectNode()
                .put("name", version.name())
                .put("number", version.number())
                .put("policy", version.contentOrNull())
                .put("importedOffset", version.imported().offset())
                .put("importedTimestamp", version.imported().timestampMillis());
    }

    private static PolicyVersion decode(JsonNode node) {
        JsonNode policy = node.required("policy");
        return new PolicyVersion(
                node.required("name").asText(),
                node.required("number").asLong(),
                policy.isNull() ? null : PolicyJson.normalized(policy.asText()),
                new PolicyVersion.Position(
                        node.required("importedOffset").asLong(),
                        node.required("importedTimestamp").asLong()));
    }
}
