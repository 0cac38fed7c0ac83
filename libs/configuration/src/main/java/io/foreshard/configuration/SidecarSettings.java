package io.foreshard.configuration;

import io.foreshard.core.Setting;
import io.foreshard.core.keys.KeyRule;
import io.foreshard.core.prefetch.StandingRule;
import java.io.Serializable;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * What all sidecars share. Durations are clock time. Immutable.
 *
 * @param users by name; without any, connections need no AUTH
 */
public record SidecarSettings(
        Map<String, User> users,

        @Setting(
                value = "false",
                text = "Accepts a sidecar that other hosts can use without a login, and a user with an empty password")
        boolean allowAnonymous,

        @Setting(
                key = "boundedKeys",
                value = "",
                text =
                        "Patterns of the keys that a cache may answer for, such as *:profile; all other reads are strict")
        List<String> boundedKeyPatterns,

        @Setting(
                key = "defaultMode",
                text =
                        "Starts every connection as if it had sent READWRITE (strict) or READONLY (bounded); without it, sidecar.boundedKeys decides, beside which strict is refused")
        @Nullable
        Mode modeOrNull,

        @Setting(
                key = "keyRules",
                value = "",
                text =
                        "Patterns that say which part of a key is the customer, such as sess:{customer}; the first match counts, and the words bounded, strict, local or hash may follow a pattern; staleIfError lets older copies answer while their home is unreachable")
        List<KeyRuleEntry> keyRuleEntries,

        @Setting(
                value = "",
                text =
                        "Confirms a change of sidecar.keyRules that hides stored keys; the sidecar's refusal to start names the value")
        String abandonKeysFor,

        @Setting(
                value = "false",
                text =
                        "Accepts the MULTI in which cache libraries set, delete or look up the keys of several customers, which is not atomic")
        boolean multiAsBatch,

        @Setting(
                value = "5000",
                range = "0..1000000",
                text =
                        "Records per second that are checked for expired values in each partition; 0 keeps expired values")
        int expirySweepPerSecond,

        RespLimits limits,
        SlowLog slowLog,
        StandingRule standingCopies,

        @Setting(
                key = "localCache",
                value = "64MiB",
                range = "0B..64GiB",
                text = "Size of the cache in the sidecar's own memory, up to a fifth of its heap; 0B turns it off")
        long localCacheBytes,

        @Setting(
                value = "10m",
                range = "1s..7d",
                text = "How long a copy stays in the caches, unless it is a standing copy")
        Duration cacheTimeToLive,

        @Setting(value = "5s", range = "50ms..1h", text = "Maximum age of the data that a bounded read returns")
        Duration stalenessBound,

        @Setting(
                value = "2s",
                range = "0s..1m",
                text = "How long a command waits for an item that is being migrated before it fails")
        Duration freezeWaitBound,

        @Setting(
                value = "4s",
                range = "50ms..1m",
                text = "Time within which every command is answered; keep it below the timeout of your clients")
        Duration requestTimeout,

        @Setting(
                value = "20000",
                range = "1..10000000",
                text = "Access events sent to Kafka per second; beyond that, events are dropped and counted")
        int accessLogPerSecond,

        @Setting(
                value = "500",
                range = "0..1000000",
                text = "Items prefetched or refreshed per second; 0 turns both off")
        int prefetchPerSecond)
        implements Serializable {

    /** The command with which a connection begins. */
    public enum Mode {
        /** READWRITE: all reads go to the home. */
        STRICT,
        /** READONLY: a cache may also answer for keys that no pattern names. */
        BOUNDED
    }

    /** A user of the sidecar. */
    public record User(
            String name,

            @Setting(text = "Password of this user") Secret password,

            @Setting(key = "defaultMode", text = "Replaces sidecar.defaultMode for this user") @Nullable
            Mode modeOrNull,

            @Setting(
                    value = "*",
                    text = "Patterns of the keys that this user may access; with %R~ in front, for reading only")
            List<String> keyPatterns,

            @Setting(
                    value = "false",
                    text = "Whether this user may run Lua scripts; grant it only to code that you trust")
            boolean scripts)
            implements Serializable {

        public User {
            keyPatterns = List.copyOf(keyPatterns);
        }
    }

    /** Limits of the RESP server. */
    public record RespLimits(
            @Setting(value = "10000", range = "1..1000000", text = "Maximum number of client connections")
            int connections,

            @Setting(
                    key = "bulk",
                    value = "8MiB",
                    range = "1KiB..512MiB",
                    text = "Maximum size of a value that a client sends")
            long bulkBytes,

            @Setting(
                    key = "array",
                    value = "16384",
                    range = "1..1048576",
                    text = "Maximum number of arguments of one command")
            int arrayLength,

            @Setting(
                    value = "1024",
                    range = "1..1048576",
                    text = "Commands of one connection that are processed concurrently")
            int pipelineDepth,

            @Setting(
                    key = "outputBuffer",
                    value = "32MiB",
                    range = "64KiB..1GiB",
                    text = "Maximum size of the reply to one command")
            long outputBufferBytes,

            @Setting(value = "1h", range = "1s..30d", text = "Idle time after which a connection is closed")
            Duration idleTime,

            @Setting(
                    value = "30s",
                    range = "100ms..1h",
                    text = "Idle timeout while a request, login or reply is incomplete")
            Duration stallTime)
            implements Serializable {}

    /** What SLOWLOG keeps. */
    public record SlowLog(
            @Setting(value = "10ms", range = "0s..1h", text = "Duration above which SLOWLOG records a command")
            Duration threshold,

            @Setting(value = "128", range = "0..100000", text = "Number of commands that SLOWLOG keeps; 0 turns it off")
            int length)
            implements Serializable {}

    public SidecarSettings {
        users = Map.copyOf(users);
        boundedKeyPatterns = List.copyOf(boundedKeyPatterns);
        keyRuleEntries = List.copyOf(keyRuleEntries);
    }

    /** The rules on which all sidecars must agree. */
    public List<KeyRule> keyRules() {
        return KeyRuleEntry.rulesOf(keyRuleEntries);
    }

    public StaleBounds staleBounds() {
        return StaleBounds.of(boundedKeyPatterns, keyRuleEntries);
    }

    public BoundedKeys boundedKeys() {
        return new BoundedKeys(boundedKeyPatterns, keyRuleEntries);
    }
}
