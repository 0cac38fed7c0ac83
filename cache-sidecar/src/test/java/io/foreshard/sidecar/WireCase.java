package io.foreshard.sidecar;

import java.util.List;

/**
 * A write whose request to the store is disturbed, with what comes before and after it. {@code KEY} and {@code SIBLING} stand for two keys of one customer.
 * A semicolon separates the commands of a pipeline, and {@code &} those of a transaction.
 *
 * @param before prepares the key on the writer's connection
 * @param next changes the key so that a further attempt of the write would show, even if the write had no effect at first
 */
record WireCase(String before, String write, String next) {

    private static final String NEVER_WRITTEN = "";
    private static final String DELETED = "SET KEY old; DEL KEY";
    private static final String TEXT = "SET KEY old";
    private static final String LONG_TEXT = "SET KEY " + "long".repeat(1100);
    private static final String NUMBER = "SET KEY 10";
    private static final String EXPIRING = "SET KEY 10 EX 5000";
    private static final String HASH = "HSET KEY f 10";

    private static final String LIST = "RPUSH KEY a b";
    private static final String ACCOUNTS = "SET KEY 10; SET SIBLING 10";
    private static final String TRANSFER =
            "EVAL \"redis.call('decrby', KEYS[1], 5) return redis.call('incrby', KEYS[2], 5)\" 2 KEY SIBLING";
    private static final String COUNT =
            "EVAL \"redis.call('incrby', KEYS[1], 5) return redis.call('decr', KEYS[1])\" 1 KEY";
    private static final String UNLOCK =
            "EVAL \"if redis.call('get', KEYS[1]) == 'old' then return redis.call('del', KEYS[1]) end return 0\" 1 KEY";
    private static final String TRANSACTION = "MULTI & INCRBY KEY 5 & EXPIRE KEY 2000 & EXEC";

    /** Each kind of write with an effect, and then without one. Times to live are thousands of seconds, so that they can be compared. */
    static final List<WireCase> ALL = List.of(
            new WireCase(NEVER_WRITTEN, "SET KEY new", "SET KEY next"),
            new WireCase(TEXT, "SET KEY new EX 2000", "DEL KEY"),
            new WireCase(NEVER_WRITTEN, "SET KEY new NX", "DEL KEY"),
            new WireCase(TEXT, "SET KEY new NX EX 2000", "DEL KEY"),
            new WireCase(TEXT, "SET KEY new XX", "SET KEY next"),
            new WireCase(NEVER_WRITTEN, "SET KEY new XX", "SET KEY next"),
            new WireCase(TEXT, "SET KEY new NX GET", "DEL KEY"),
            new WireCase(TEXT, "SET KEY new EXAT 1", "SET KEY next"),
            new WireCase(DELETED, "SET KEY new EXAT 1", "SET KEY next"),
            new WireCase(TEXT, "GETSET KEY new", "SET KEY next"),
            new WireCase(HASH, "GETSET KEY new", "DEL KEY"),
            new WireCase(TEXT, "DEL KEY", "SET KEY next"),
            new WireCase(NEVER_WRITTEN, "DEL KEY", "SET KEY next"),
            new WireCase(DELETED, "DEL KEY", "SET KEY next"),
            new WireCase(TEXT, "GETDEL KEY", "SET KEY next"),
            new WireCase(DELETED, "GETDEL KEY", "SET KEY next"),
            new WireCase(TEXT, "GETEX KEY EX 2000", "SET KEY next"),
            new WireCase(NEVER_WRITTEN, "GETEX KEY EX 2000", "SET KEY next"),
            new WireCase(TEXT, "GETEX KEY PERSIST", "EXPIRE KEY 3000"),
            new WireCase(TEXT, "GETEX KEY EXAT 1", "SET KEY next"),
            new WireCase(LONG_TEXT, "GETEX KEY EX 2000", "SET KEY next"),
            new WireCase(LONG_TEXT, "GETSET KEY new", "SET KEY next"),
            new WireCase(TEXT, "RENAME KEY SIBLING", "SET KEY next"),
            new WireCase("SET SIBLING old", "RENAME SIBLING KEY", "SET KEY next"),
            new WireCase(TEXT, "EXPIRE KEY 2000", "PERSIST KEY"),
            new WireCase(DELETED, "EXPIRE KEY 2000", "SET KEY next"),
            new WireCase(TEXT, "EXPIRE KEY 2000 NX", "PERSIST KEY"),
            new WireCase(EXPIRING, "EXPIRE KEY 2000 NX", "PERSIST KEY"),
            new WireCase(TEXT, "EXPIRE KEY 2000 XX", "EXPIRE KEY 3000"),
            new WireCase(EXPIRING, "EXPIRE KEY 2000 GT", "EXPIRE KEY 1000"),
            new WireCase(EXPIRING, "EXPIRE KEY 7000 LT", "EXPIRE KEY 9000"),
            new WireCase(EXPIRING, "PERSIST KEY", "EXPIRE KEY 3000"),
            new WireCase(TEXT, "PERSIST KEY", "EXPIRE KEY 3000"),
            new WireCase(NEVER_WRITTEN, "INCR KEY", "INCRBY KEY 100"),
            new WireCase(TEXT, "INCR KEY", "SET KEY 100"),
            new WireCase(NUMBER, "INCRBY KEY 9223372036854775807", "SET KEY 0"),
            new WireCase(NUMBER, "INCRBYFLOAT KEY 0.5", "SET KEY 100"),
            new WireCase(TEXT, "APPEND KEY new", "APPEND KEY next"),
            new WireCase(HASH, "APPEND KEY new", "DEL KEY"),
            new WireCase(HASH, "HSET KEY f 20 g 30", "HSET KEY f 100"),
            new WireCase(HASH, "HSET KEY f 10", "HSET KEY f 100"),
            new WireCase(TEXT, "HSET KEY f 20", "DEL KEY"),
            new WireCase(NEVER_WRITTEN, "HSETNX KEY f 20", "HDEL KEY f"),
            new WireCase(HASH, "HSETNX KEY f 20", "HDEL KEY f"),
            new WireCase(HASH, "HDEL KEY f", "HSET KEY f 100"),
            new WireCase(HASH, "HDEL KEY g", "HSET KEY g 100"),
            new WireCase(HASH, "HINCRBY KEY f 5", "HINCRBY KEY f 100"),
            new WireCase("HSET KEY f old", "HINCRBY KEY f 5", "HSET KEY f 100"),
            new WireCase(TEXT, "MSET KEY new SIBLING new", "SET KEY next"),
            new WireCase(DELETED + "; SET SIBLING old", "DEL KEY SIBLING", "SET KEY next"),
            new WireCase(NUMBER, "INCR KEY; EXPIRE KEY 2000", "INCRBY KEY 100"),
            new WireCase(NEVER_WRITTEN, "SET KEY 0 NX EX 2000; INCR KEY", "DEL KEY"),
            new WireCase(NUMBER, "INCR KEY; INCRBY KEY 2; INCRBY KEY 4", "INCRBY KEY 100"),
            new WireCase(TEXT, "INCR KEY; INCRBY KEY 2", "SET KEY 100"),
            new WireCase(TEXT, "SETNX KEY new; DEL KEY", "SET KEY old"),
            new WireCase(NEVER_WRITTEN, COUNT, "DEL KEY"),
            new WireCase(NUMBER, COUNT, "INCRBY KEY 100"),
            new WireCase(TEXT, UNLOCK, "SET KEY old"),
            new WireCase(NUMBER, COUNT + "; INCR KEY", "INCRBY KEY 100"),
            new WireCase(TEXT, "MULTI & SET KEY new & SET SIBLING new & EXEC", "SET KEY next"),
            new WireCase(NUMBER, TRANSACTION, "INCRBY KEY 100"),
            new WireCase(NUMBER + "; WATCH KEY", TRANSACTION, "INCRBY KEY 100"),
            new WireCase("WATCH KEY", TRANSACTION, "SET KEY 100"),
            new WireCase(ACCOUNTS, "MULTI & DECRBY KEY 5 & INCRBY SIBLING 5 & EXEC", "INCRBY KEY 100"),
            new WireCase(ACCOUNTS + "; WATCH SIBLING", TRANSACTION, "INCRBY KEY 100"),
            new WireCase(ACCOUNTS, TRANSFER, "INCRBY KEY 100"),
            new WireCase(NEVER_WRITTEN, "MSETNX KEY new SIBLING new", "DEL KEY"),
            new WireCase(LIST, "RPUSH KEY c", "LPOP KEY"),
            new WireCase(LIST, "LPOP KEY", "LPUSH KEY a"),
            new WireCase(LIST, "RPOPLPUSH KEY SIBLING", "RPUSH KEY b"),
            new WireCase(NEVER_WRITTEN, "SADD KEY a", "SREM KEY a"),
            new WireCase("ZADD KEY 1 a", "ZINCRBY KEY 2 a", "ZINCRBY KEY 100 a"));

    /** A store keeps only a digest of so long a reply. That is of no use once the value has changed, or has moved to another kind of store. */
    boolean mayEndUnknown(WireLane.Fault fault, WireLane.Situation situation) {
        boolean keepsValue = write.startsWith("GETEX")
                && situation != WireLane.Situation.COMMITTED
                && situation != WireLane.Situation.COMMITTED_LATER;
        return before.equals(LONG_TEXT)
                && (fault == WireLane.Fault.LOST_REPLY_AND_OTHER_WRITE
                        || (fault == WireLane.Fault.LOST_REPLY && !keepsValue));
    }
}
