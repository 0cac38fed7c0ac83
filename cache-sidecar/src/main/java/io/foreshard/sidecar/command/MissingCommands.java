package io.foreshard.sidecar.command;

import io.foreshard.sidecar.resp.Reply;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/** The commands of Redis 7.0 that applications use and the sidecar lacks, each with the reason. Their names are a bounded set, so metrics can count them. */
final class MissingCommands {

    private static final Map<String, String> REFUSALS = new HashMap<>();

    static {
        add(
                "lists are not supported",
                "blmove blmpop blpop brpop brpoplpush lindex linsert llen lmove lmpop lpop lpos lpush lpushx lrange lrem lset ltrim rpop rpoplpush rpush rpushx sort sort_ro");
        add(
                "sets are not supported",
                "sadd scard sdiff sdiffstore sinter sintercard sinterstore sismember smembers smismember smove spop srandmember srem sscan sunion sunionstore");
        add(
                "sorted sets are not supported",
                "bzmpop bzpopmax bzpopmin zadd zcard zcount zdiff zdiffstore zincrby zinter zintercard zinterstore zlexcount zmpop zmscore zpopmax zpopmin"
                        + " zrandmember zrange zrangebylex zrangebyscore zrangestore zrank zrem zremrangebylex zremrangebyrank zremrangebyscore zrevrange"
                        + " zrevrangebylex zrevrangebyscore zrevrank zscan zscore zunion zunionstore");
        add(
                "messages and streams have no region to follow; use a plain Redis for them",
                "psubscribe publish pubsub punsubscribe spublish ssubscribe subscribe sunsubscribe unsubscribe"
                        + " xack xadd xautoclaim xclaim xdel xgroup xinfo xlen xpending xrange xread xreadgroup xrevrange xtrim");
        add(
                "only strings and hashes are supported",
                "bitcount bitfield bitfield_ro bitop bitpos getbit setbit pfadd pfcount pfmerge"
                        + " geoadd geodist geohash geopos georadius georadiusbymember geosearch geosearchstore");
        add(
                "the data is spread over regions; list keys with SCAN and delete them with DEL",
                "dbsize flushall flushdb randomkey swapdb");
        add(
                "several keys cannot be changed atomically, because they may live in different regions",
                "copy move msetnx renamenx");
        add(
                "docs/redis-clients.md lists the commands of the sidecar",
                "dump eval_ro evalsha_ro expiretime fcall fcall_ro function getrange hrandfield lcs pexpiretime restore setrange substr touch wait");
    }

    private MissingCommands() {}

    private static void add(String why, String names) {
        for (String name : names.split(" ", -1)) {
            REFUSALS.put(name, Reply.Failure.UNSUPPORTED + "unknown command '" + name + "': " + why);
        }
    }

    /** @param name in lower case */
    static Optional<String> refusal(String name) {
        return Optional.ofNullable(REFUSALS.get(name));
    }
}
