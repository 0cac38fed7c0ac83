package io.foreshard.controlplane.client;

import com.google.common.util.concurrent.MoreExecutors;
import io.etcd.jetcd.Client;
import io.etcd.jetcd.ClientBuilder;
import io.foreshard.controlplane.client.ControlPlaneException.Code;
import io.foreshard.tls.ClientTls;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.MethodDescriptor;
import io.grpc.netty.GrpcSslContexts;
import io.netty.handler.ssl.SslContextBuilder;
import java.time.Duration;
import javax.net.ssl.SSLException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The jetcd client in use. gRPC waits up to two minutes between attempts to reach a server that was down for long; so that
 * everything continues as soon as etcd is back, a client that has not reached etcd for a few seconds is replaced.
 * Thread-safe.
 */
final class EtcdChannel implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(EtcdChannel.class);
    private static final Duration REPLACE_AFTER = Duration.ofSeconds(2);
    private static final Duration HTTP2_PING_EVERY = Duration.ofSeconds(10);
    private static final Duration HTTP2_PING_TIMEOUT = Duration.ofSeconds(5);
    private static final int MAX_ANSWER_BYTES = 64 << 20;

    /** Whatever is wrong is also returned to the caller. Kept here, since a logger that nothing refers to forgets its level. */
    private static final java.util.logging.Logger GRPC = java.util.logging.Logger.getLogger("io.grpc");

    static {
        GRPC.setLevel(java.util.logging.Level.SEVERE);
    }

    private final EtcdOptions options;
    private volatile Client client;
    private volatile long createdOrAnsweredNanos = System.nanoTime();
    private volatile long latestAnsweredSentNanos = System.nanoTime();
    private volatile String password = "";
    private boolean closed;

    EtcdChannel(EtcdOptions options) {
        this.options = options;
        this.client = build();
    }

    Client client() {
        return client;
    }

    void answered(long sentNanos) {
        createdOrAnsweredNanos = System.nanoTime();
        if (sentNanos - latestAnsweredSentNanos > 0) {
            latestAnsweredSentNanos = sentNanos;
        }
    }

    /** Whether a call was answered that was sent after this time. */
    boolean hasAnsweredAfter(long nanos) {
        return latestAnsweredSentNanos - nanos > 0;
    }

    /**
     * Replaces the client if it has long been unable to reach etcd, or logs in with a password that has changed.
     *
     * @return whether the call was refused for a password that has been replaced, so that it may succeed now
     */
    @SuppressWarnings("ReferenceEquality") // it asks whether the client was replaced
    boolean failed(Client used, ControlPlaneException failure) {
        boolean denied = failure.code() == Code.DENIED;
        if (denied
                ? hasPasswordChanged()
                : failure.code() == Code.UNREACHABLE
                        && System.nanoTime() - createdOrAnsweredNanos > REPLACE_AFTER.toNanos()) {
            replace(used);
        }
        return denied && used != client;
    }

    /** Waits for a replacement that is under way, which has noted the new password and not yet published its client. */
    private synchronized boolean hasPasswordChanged() {
        return !password.equals(currentPassword());
    }

    private String currentPassword() {
        return options.credentials().map(known -> known.password().value()).orElse("");
    }

    void replace() {
        replace(client);
    }

    @SuppressWarnings("ReferenceEquality") // it asks whether the client was replaced
    private void replace(Client used) {
        synchronized (this) {
            if (closed || used != client) {
                return;
            }
            LOG.info("connecting anew to etcd at {}", options.endpoints());
            client = build();
            createdOrAnsweredNanos = System.nanoTime();
        }
        used.close();
    }

    private Client build() {
        ClientBuilder builder = Client.builder()
                .endpoints(options.endpoints())
                .waitForReady(false)
                .connectTimeout(options.connectTimeout())
                .keepaliveTime(HTTP2_PING_EVERY)
                .keepaliveTimeout(HTTP2_PING_TIMEOUT)
                .maxInboundMessageSize(MAX_ANSWER_BYTES)
                .header("hasleader", "true") // a member that is cut off from the others refuses instead of waiting
                .retryDelay(100)
                .retryMaxAttempts(2)
                .executorService(MoreExecutors.newDirectExecutorService())
                .interceptor(new DirectAnswers());
        password = currentPassword();
        options.credentials()
                .ifPresent(credentials ->
                        builder.user(EtcdKeys.bytes(credentials.user())).password(EtcdKeys.bytes(password)));
        boolean https = options.endpoints().stream().anyMatch(endpoint -> "https".equals(endpoint.getScheme()));
        if (https) {
            secure(builder);
        }
        return builder.build();
    }

    /** A change of threads costs more than a call's own work. {@link EtcdClient} makes one for each answer, so gRPC and jetcd need none. */
    private static final class DirectAnswers implements ClientInterceptor {

        @Override
        public <Q, A> ClientCall<Q, A> interceptCall(MethodDescriptor<Q, A> method, CallOptions options, Channel next) {
            boolean unary = method.getType() == MethodDescriptor.MethodType.UNARY;
            return next.newCall(method, unary ? options.withExecutor(MoreExecutors.directExecutor()) : options);
        }
    }

    private void secure(ClientBuilder builder) {
        try {
            SslContextBuilder context = GrpcSslContexts.forClient();
            ClientTls.configure(context, options.tls());
            builder.sslContext(context.build());
        } catch (SSLException e) {
            throw new ControlPlaneException(Code.DENIED, "etcd TLS: " + e.getMessage(), e);
        }
    }

    @Override
    public void close() {
        synchronized (this) {
            closed = true;
        }
        client.close();
    }
}
