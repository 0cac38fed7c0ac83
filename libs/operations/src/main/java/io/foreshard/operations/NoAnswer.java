package io.foreshard.operations;

import com.google.common.base.Throwables;
import io.foreshard.controlplane.client.EtcdFailures;
import io.foreshard.core.store.StoreException;
import io.foreshard.partitions.postgres.PostgresFailures;
import java.net.ConnectException;
import java.net.SocketTimeoutException;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.TimeoutException;
import java.util.stream.Stream;

/** Separates a server that gave no answer in time, and may well be working, from one that is known to have failed. */
public final class NoAnswer {

    private NoAnswer() {}

    /** Returns whether the failure is only the lack of an answer. A refused connection is an answer. */
    public static boolean explains(Throwable failure) {
        if (failure instanceof OperationException known && known.kind() == OperationException.Kind.REFUSED) {
            return false;
        }
        List<Throwable> causes = Throwables.getCausalChain(failure).stream()
                .flatMap(cause -> Stream.concat(Stream.of(cause), Arrays.stream(cause.getSuppressed())))
                .toList();
        return causes.stream().anyMatch(NoAnswer::isTimeout) && causes.stream().noneMatch(NoAnswer::isRefusal);
    }

    private static boolean isTimeout(Throwable cause) {
        return cause instanceof TimeoutException
                || cause instanceof SocketTimeoutException
                || cause instanceof org.apache.kafka.common.errors.TimeoutException
                || (cause instanceof StoreException store && store.code() == StoreException.Code.OUTCOME_UNKNOWN)
                || EtcdFailures.isTimeout(cause)
                || PostgresFailures.isTimeout(cause);
    }

    /** Our timeouts for connecting are shorter than that of the operating system, which would be a plain {@link ConnectException} too. */
    private static boolean isRefusal(Throwable cause) {
        return cause instanceof ConnectException && !isTimeout(cause);
    }
}
