package io.foreshard.controlplane.client;

import com.google.common.base.Throwables;
import io.etcd.jetcd.common.exception.ClosedClientException;
import io.etcd.jetcd.common.exception.CompactedException;
import io.etcd.jetcd.common.exception.EtcdException;
import io.foreshard.controlplane.client.ControlPlaneException.Code;
import io.grpc.Status;
import io.netty.channel.ConnectTimeoutException;
import io.netty.handler.ssl.SslHandshakeTimeoutException;
import java.io.IOException;
import java.net.ConnectException;
import java.net.UnknownHostException;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/** Maps what jetcd throws to one kind of failure, with what to do about it. */
public record EtcdFailures(String endpoints) {

    /** @param change whether the call changes something, so that no answer means an unknown outcome */
    ControlPlaneException map(Throwable failure, String operation, boolean change) {
        Throwable cause = unwrap(failure);
        if (cause instanceof ControlPlaneException known) {
            return known;
        }
        Code code = code(cause, change);
        return new ControlPlaneException(
                code, "etcd at " + endpoints + ": " + operation + ": " + explanation(code, cause), cause);
    }

    /** What a call of the client failed with; anything else is a defect. */
    public static ControlPlaneException known(Throwable failure) {
        Throwable cause = unwrap(failure);
        if (cause instanceof RejectedExecutionException) {
            return new ControlPlaneException(Code.CLOSED, "the client of etcd is closed", cause);
        }
        return cause instanceof ControlPlaneException known
                ? known
                : new ControlPlaneException(Code.BROKEN, "unexpected failure: " + cause, cause);
    }

    /** Returns whether this link of a chain of causes is a timeout of etcd, or of the connection to it. */
    public static boolean isTimeout(Throwable cause) {
        return cause instanceof ConnectTimeoutException
                || cause instanceof SslHandshakeTimeoutException
                || (cause instanceof ControlPlaneException known && known.code() == Code.TIMEOUT)
                || EtcdError.of(status(cause)).equals(Optional.of(EtcdError.TIMED_OUT));
    }

    private static Code code(Throwable cause, boolean change) {
        if (cause instanceof TimeoutException) {
            return change ? Code.OUTCOME_UNKNOWN : Code.TIMEOUT;
        }
        if (cause instanceof CompactedException) {
            return Code.COMPACTED;
        }
        if (cause instanceof ClosedClientException
                || cause instanceof IllegalStateException
                || cause instanceof RejectedExecutionException) {
            return change ? Code.OUTCOME_UNKNOWN : Code.CLOSED;
        }
        return code(status(cause), cause, change);
    }

    private static Status status(Throwable cause) {
        if (cause instanceof EtcdException etcd) {
            return Status.Code.valueOf(etcd.getErrorCode().name()).toStatus().withDescription(etcd.getMessage());
        }
        return Status.fromThrowable(cause);
    }

    /** Some failures reach us as etcd's, others as gRPC's own. */
    private static Code code(Status status, Throwable failure, boolean change) {
        return EtcdError.of(status)
                .map(error -> code(error, change))
                .orElseGet(() -> byStatus(status, failure, change));
    }

    private static Code code(EtcdError error, boolean change) {
        return switch (error) {
            case COMPACTED -> Code.COMPACTED;
            case NO_SPACE -> Code.NO_SPACE;
            case NO_LEADER -> Code.UNREACHABLE;
            case TIMED_OUT -> change ? Code.OUTCOME_UNKNOWN : Code.UNREACHABLE;
            case WRONG_PASSWORD, NO_USER, NO_LOGINS, INVALID_TOKEN -> Code.DENIED;
        };
    }

    private static Code byStatus(Status status, Throwable failure, boolean change) {
        return switch (status.getCode()) {
            case UNAUTHENTICATED, PERMISSION_DENIED -> Code.DENIED;
            case NOT_FOUND -> Code.LEASE_LOST; // otherwise only calls that change etcd's members have it
            case RESOURCE_EXHAUSTED -> Code.OVERLOADED;
            case UNAVAILABLE -> neverSent(failure) || !change ? Code.UNREACHABLE : Code.OUTCOME_UNKNOWN;
            case INVALID_ARGUMENT, UNIMPLEMENTED, OUT_OF_RANGE -> Code.BROKEN;
            case DEADLINE_EXCEEDED, CANCELLED -> change ? Code.OUTCOME_UNKNOWN : Code.TIMEOUT;
            default -> {
                if (change) {
                    yield Code.OUTCOME_UNKNOWN;
                }
                yield connectionBroke(failure) ? Code.UNREACHABLE : Code.BROKEN;
            }
        };
    }

    /** Under a request that was on its way; gRPC then does not always say that the server is unavailable. */
    private static boolean connectionBroke(Throwable failure) {
        return Throwables.getCausalChain(failure).stream().anyMatch(IOException.class::isInstance);
    }

    /** Only a refused or timed-out connection attempt proves that nothing left this machine. */
    private static boolean neverSent(Throwable failure) {
        return Throwables.getCausalChain(failure).stream()
                .anyMatch(cause -> cause instanceof ConnectException || cause instanceof UnknownHostException);
    }

    private static String explanation(Code code, Throwable cause) {
        return switch (code) {
            case UNREACHABLE ->
                "not reachable (" + detail(cause)
                        + "); check that it runs, the endpoints, and whether it wants TLS (https)";
            case TIMEOUT -> "no answer in time; check its load, its disk and whether it has a leader";
            case OUTCOME_UNKNOWN -> "no answer, so it may have happened (" + detail(cause) + "); read before repeating";
            case OVERLOADED -> "too many requests (" + detail(cause) + ")";
            case DENIED -> "access denied (" + detail(cause) + "); check user, password and roles";
            case COMPACTED -> "the revision was compacted";
            case LEASE_LOST -> "the lease has expired";
            case NO_SPACE ->
                "its database quota is used up; 'foreshard check' prints what makes room. Look whether this was done";
            case CLOSED -> "the client is closed";
            case BROKEN -> "unexpected answer (" + detail(cause) + ")";
        };
    }

    private static String detail(Throwable cause) {
        Throwable root = Throwables.getRootCause(cause);
        @Nullable String text = root.getMessage();
        return text == null ? root.getClass().getSimpleName() : text;
    }

    private static Throwable unwrap(Throwable failure) {
        Throwable cause = failure;
        while ((cause instanceof CompletionException || cause instanceof ExecutionException)
                && cause.getCause() != null) {
            cause = cause.getCause();
        }
        return cause;
    }
}
