package io.foreshard.controlplane.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.etcd.jetcd.common.exception.EtcdExceptionFactory;
import io.foreshard.controlplane.client.ControlPlaneException.Code;
import io.grpc.Status;
import java.net.ConnectException;
import java.nio.channels.ClosedChannelException;
import java.util.List;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.Test;

class EtcdFailuresTest {

    private final EtcdFailures failures = new EtcdFailures("http://127.0.0.1:2379");

    @Test
    void aConnectionThatBreaksUnderAReadMeansUnreachable() {
        assertEquals(Code.UNREACHABLE, read(Status.UNKNOWN.withCause(new ClosedChannelException())));
        assertEquals(Code.UNREACHABLE, read(Status.UNAVAILABLE));
    }

    @Test
    void aConnectionThatBreaksUnderAChangeLeavesItsOutcomeOpen() {
        assertEquals(Code.OUTCOME_UNKNOWN, change(Status.UNKNOWN.withCause(new ClosedChannelException())));
        assertEquals(Code.OUTCOME_UNKNOWN, change(Status.UNAVAILABLE));
        assertEquals(
                Code.OUTCOME_UNKNOWN,
                failures.map(new TimeoutException(), "write", true).code());
    }

    @Test
    void aChangeThatNeverLeftDidNotHappen() {
        assertEquals(Code.UNREACHABLE, change(Status.UNAVAILABLE.withCause(new ConnectException("refused"))));
    }

    @Test
    void anAnswerThatMakesNoSenseIsNotRetried() {
        assertEquals(Code.BROKEN, read(Status.UNKNOWN));
        assertEquals(Code.BROKEN, read(Status.UNIMPLEMENTED));
    }

    @Test
    void wordsThatAreNotAnErrorOfEtcdLeaveTheOutcomeOfAChangeOpen() {
        for (String words : List.of("no leader", "compacted", "lease not found", "space exceeded", "authentication")) {
            assertEquals(Code.OUTCOME_UNKNOWN, change(Status.UNAVAILABLE.withDescription("a proxy: " + words)), words);
        }
    }

    @Test
    void aRequestThatEtcdHasGivenUpIsATimeoutAndMayStillTakeEffect() {
        Status givenUp = Status.UNAVAILABLE.withDescription(
                "etcdserver: request timed out, possibly due to previous leader failure");
        assertEquals(Code.OUTCOME_UNKNOWN, change(givenUp));
        assertTrue(EtcdFailures.isTimeout(givenUp.asRuntimeException()));
        assertFalse(EtcdFailures.isTimeout(Status.UNAVAILABLE.asRuntimeException()));
    }

    private Code read(Status status) {
        return code(status, false);
    }

    private Code change(Status status) {
        return code(status, true);
    }

    private Code code(Status status, boolean change) {
        Throwable thrown = EtcdExceptionFactory.toEtcdException(status.asRuntimeException());
        return failures.map(new CompletionException(thrown), "an operation", change)
                .code();
    }
}
