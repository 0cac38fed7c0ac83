package io.foreshard.sidecar.command;

import io.foreshard.sidecar.resp.Reply;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** The commands of Redis 7.0 that applications use and the sidecar lacks, each with the reason. Their names are a bounded set, so metrics can count them. */
final class MissingCommands {

    /**
     * Clients try these to learn what a server can do, and fall back to other commands if the error starts with "ERR unknown command". They therefore get that
     * error. No data is lost if it goes unnoticed.
     */
    private static final Set<String> PROBED = Set.of(
            "cluster",
            "debug",
            "function",
            "latency",
            "memory",
            "module",
            "monitor",
            "object",
            "role",
            "sentinel",
            "wait");

    /** Redis lets scripts call these too, which administer a server. */
    private static final Set<String> ADMINISTRATIVE =
            Set.of("asking", "lastsave", "lolwut", "pfdebug", "pfselftest", "restore-asking", "xsetid");

    private static final Map<String, String> REFUSALS = new HashMap<>();

    static {
        add(
                "commands that block are not supported; use their forms without the B, or a plain Redis for queues",
                "blmove blmpop blpop brpop brpoplpush bzmpop bzpopmax bzpopmin");
        add(
                "messages and streams have no region to follow; use a plain Redis for them",
                "psubscribe publish pubsub punsubscribe spublish ssubscribe subscribe sunsubscribe unsubscribe"
                        + " xack xadd xautoclaim xclaim xdel xgroup xinfo xlen xpending xrange xread xreadgroup xrevrange xtrim");
        add(
                "HyperLogLog and geospatial indexes are not supported",
                "pfadd pfcount pfmerge"
                        + " geoadd geodist geohash geopos georadius georadiusbymember geosearch geosearchstore georadius_ro georadiusbymember_ro");
        add(
                "the data is spread over regions; list keys with SCAN and delete them with DEL",
                "dbsize flushall flushdb randomkey swapdb");
        add("docs/reference/redis.md lists the commands of the sidecar", "dump fcall fcall_ro migrate restore");
    }

    private MissingCommands() {}

    /** The refusal ends with Redis' words for an unknown command, which name it. */
    private static void add(String why, String names) {
        for (String name : names.split(" ", -1)) {
            REFUSALS.put(
                    name, Reply.Failure.UNSUPPORTED + why + " (" + Reply.Failure.UNKNOWN_COMMAND + "'" + name + "')");
        }
    }

    /** @param name in lower case */
    static boolean contains(String name) {
        return REFUSALS.containsKey(name) || PROBED.contains(name);
    }

    /**
     * Empty if the command gets Redis' error for an unknown one.
     *
     * @param name in lower case
     */
    static Optional<String> refusal(String name) {
        return Optional.ofNullable(REFUSALS.get(name));
    }

    /**
     * Returns the refusal of any command that Redis has, since a script that caught the error for an unknown one would go on differently than there.
     *
     * @param name in lower case
     */
    static Optional<String> refusalInScript(String name) {
        return PROBED.contains(name) || ADMINISTRATIVE.contains(name)
                ? Optional.of(Reply.Failure.UNSUPPORTED + "'" + name + "' cannot be called from a script")
                : refusal(name);
    }
}
