package io.foreshard.controlplane.client;

import io.grpc.Status;
import java.util.Arrays;
import java.util.Optional;

/**
 * The errors of etcd that share their gRPC status with errors of another meaning. etcd sends nothing else that would separate them: its own client takes
 * these texts for the errors' identities (api/v3rpc/rpctypes/error.go), so they are a part of its protocol. An error that is not listed is judged by its
 * status alone. EtcdErrorIT compares the texts with a real etcd.
 */
enum EtcdError {
    /** A future revision is OUT_OF_RANGE too. */
    COMPACTED("etcdserver: mvcc: required revision has been compacted"),
    /** Too many requests are RESOURCE_EXHAUSTED too. */
    NO_SPACE("etcdserver: mvcc: database space exceeded"),
    /** The request was not proposed. After any other UNAVAILABLE, a change may still take effect. */
    NO_LEADER("etcdserver: no leader"),
    /** It is UNAVAILABLE, and the text may continue with a likely cause. */
    TIMED_OUT("etcdserver: request timed out"),
    /** A malformed request is INVALID_ARGUMENT too. The prefix is another one if the user has no password at all. */
    WRONG_PASSWORD("authentication failed"),
    NO_USER("etcdserver: user name is empty"),
    NO_LOGINS("etcdserver: authentication is not enabled"),
    /** A watch gets no status, but only this reason for its end. */
    INVALID_TOKEN("etcdserver: invalid auth token");

    final String identity;

    EtcdError(String identity) {
        this.identity = identity;
    }

    /** The reason for the end of a watch has the name of a status in front of the identity. */
    static Optional<EtcdError> of(Status status) {
        String description = String.valueOf(status.getDescription());
        return Arrays.stream(values())
                .filter(error -> description.contains(error.identity))
                .findFirst();
    }
}
