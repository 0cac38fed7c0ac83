package io.foreshard.partitions.redis;

import com.google.common.base.Throwables;
import io.foreshard.core.store.StoreException;
import io.foreshard.core.store.StoreException.Code;
import io.foreshard.partitions.PartitionOptions;
import java.io.IOException;
import java.net.ConnectException;
import java.net.SocketTimeoutException;
import java.net.UnknownHostException;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.NoSuchElementException;
import redis.clients.jedis.exceptions.JedisConnectionException;
import redis.clients.jedis.exceptions.JedisDataException;
import redis.clients.jedis.exceptions.JedisException;

/** What Redis' errors mean to a caller of the store. */
public final class RedisFailures {

    static final String REPLICA = "is a read-only replica; its address has to lead to the primary";

    private RedisFailures() {}

    static StoreException of(PartitionOptions options, boolean reads, JedisException failure) {
        if (failure instanceof JedisDataException answer) {
            return answered(options, answer);
        }
        if (hasCause(failure, NoSuchElementException.class)) {
            return exception(Code.OVERLOADED, options, "has no free connection", failure);
        }
        if (neverConnected(failure)) {
            return exception(Code.UNREACHABLE, options, "cannot be reached; is it running?", failure);
        }
        if (failure instanceof JedisConnectionException) {
            return exception(reads ? Code.UNREACHABLE : Code.OUTCOME_UNKNOWN, options, "did not answer", failure);
        }
        return exception(Code.BROKEN, options, "failed", failure);
    }

    /** Returns whether the partition is unreachable only because its address leads to a replica, so that its data still exists. */
    public static boolean isReplica(StoreException failure) {
        return Throwables.getCausalChain(failure).stream().anyMatch(RedisFailures::isFromReplica);
    }

    /** Returns whether an answer or a failure is the refusal of a replica, which has then done nothing. */
    static boolean isFromReplica(Object answer) {
        return answer instanceof JedisDataException refused
                && EnumSet.of(RedisError.READONLY, RedisError.MASTERDOWN).contains(RedisError.of(refused));
    }

    /** Whether the connection was dead, so that another one may do better. */
    static boolean isDeadConnection(JedisException failure) {
        return failure instanceof JedisConnectionException
                && !neverConnected(failure)
                && !hasCause(failure, SocketTimeoutException.class);
    }

    private static StoreException answered(PartitionOptions options, JedisDataException failure) {
        return switch (RedisError.of(failure)) {
            case OOM, LOADING, BUSY, MISCONF, NOREPLICAS, TRYAGAIN ->
                exception(Code.OVERLOADED, options, "refuses work for now", failure);
            case READONLY, MASTERDOWN -> options.failure(Code.UNREACHABLE, REPLICA, failure);
            case NOAUTH, WRONGPASS, NOPERM ->
                exception(Code.BROKEN, options, "refuses us; check user, password and rights", failure);
            case OVERLOADED, UNKNOWN_COMMAND, OTHER -> exception(Code.BROKEN, options, "failed", failure);
        };
    }

    private static boolean neverConnected(Throwable failure) {
        return hasTriedEveryAddress(failure)
                || hasCause(failure, ConnectException.class)
                || hasCause(failure, UnknownHostException.class);
    }

    /** Jedis then gives no cause, and attaches the failure of each address. The failure of an open connection is a cause, or has nothing attached. */
    private static boolean hasTriedEveryAddress(Throwable failure) {
        Throwable[] attempts = failure.getSuppressed();
        return failure.getCause() == null
                && attempts.length > 0
                && Arrays.stream(attempts).allMatch(IOException.class::isInstance);
    }

    private static boolean hasCause(Throwable failure, Class<? extends Throwable> type) {
        return Throwables.getCausalChain(failure).stream().anyMatch(type::isInstance);
    }

    private static StoreException exception(Code code, PartitionOptions options, String what, Throwable failure) {
        return options.failure(code, what + ": " + reason(failure), failure);
    }

    /** What the driver reports, and what caused it. */
    static String reason(Throwable failure) {
        Throwable cause = failure.getCause();
        String reason = String.valueOf(failure.getMessage()).lines().findFirst().orElse("no reason given");
        return cause == null || reason.contains(String.valueOf(cause.getMessage()))
                ? reason
                : reason + " (" + cause.getMessage() + ")";
    }
}
