package io.foreshard.controlplane.controls;

import com.fasterxml.jackson.databind.JsonNode;
import io.etcd.jetcd.KeyValue;
import io.foreshard.controlplane.client.ControlPlaneException;
import io.foreshard.controlplane.client.Json;
import java.time.Instant;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Predicate;

/**
 * One pause, hold, drain or limit, with what other operators want to know about it. Immutable.
 *
 * @param subject the region, item, partition or limit; empty for the pause of everything
 * @param name only a pause of everything may have one
 * @param by empty if the stored value does not show it
 * @param since empty if the stored value does not show it
 * @param value only a limit has one
 */
public record ControlEntry(
        Kind kind,
        String subject,
        Optional<String> name,
        String reason,
        Optional<String> by,
        Optional<Instant> since,
        OptionalLong value) {

    /** What was set. */
    public enum Kind {
        PAUSE_ALL,
        PAUSE_REGION,
        PAUSE_ITEM,
        HOLD,
        DRAIN,
        EVACUATION,
        LIMIT;

        public boolean isPause() {
            return this == PAUSE_ALL || this == PAUSE_REGION || this == PAUSE_ITEM;
        }
    }

    /** Returns whether a stored value can be read and meets the condition. */
    public static boolean meets(KeyValue stored, Predicate<JsonNode> condition) {
        try {
            return Json.read(stored, condition::test);
        } catch (ControlPlaneException unreadable) {
            return false;
        }
    }

    /** An entry holds even if its value cannot be read. */
    static ControlEntry read(Kind kind, String subject, Optional<String> name, KeyValue stored) {
        try {
            return Json.read(
                    stored,
                    node -> new ControlEntry(
                            kind,
                            subject,
                            name,
                            Json.optionalText(node, "reason").orElse(""),
                            Json.optionalText(node, "by"),
                            Json.optionalInstant(node, "since"),
                            node.has("value") ? OptionalLong.of(Json.number(node, "value")) : OptionalLong.empty()));
        } catch (ControlPlaneException e) {
            return new ControlEntry(
                    kind, subject, name, "unknown", Optional.empty(), Optional.empty(), OptionalLong.empty());
        }
    }
}
