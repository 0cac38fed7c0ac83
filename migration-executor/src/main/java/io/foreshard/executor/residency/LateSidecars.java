package io.foreshard.executor.residency;

import io.foreshard.controlplane.client.EtcdClient;
import io.foreshard.controlplane.controls.PolicyAcks;
import io.foreshard.controlplane.controls.PolicyRegister;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Notices when a sidecar that has obeyed older policies catches up or ends. Until then it may have created items where they are forbidden, and a look through
 * the stores may have come too early to find them. For one thread; calls block.
 */
final class LateSidecars {

    private final PolicyRegister register;
    private final PolicyAcks acks;
    private long revision;
    private Set<String> late = Set.of();

    LateSidecars(EtcdClient etcd) {
        this.register = new PolicyRegister(etcd);
        this.acks = new PolicyAcks(etcd);
    }

    /** Returns whether one may have done so since the last call. It takes one small request while none is late. */
    boolean haveCaughtUp() {
        long latest = register.revision();
        if (latest == revision && late.isEmpty()) {
            return false;
        }
        Set<String> stillLate = behind(latest);
        boolean caughtUp = latest != revision || !stillLate.containsAll(late);
        revision = latest;
        late = stillLate;
        return caughtUp;
    }

    private Set<String> behind(long latest) {
        PolicyAcks.Roll roll = acks.roll();
        return Stream.concat(roll.leased().stream(), roll.lapsed().stream())
                .filter(ack -> !ack.participant().isExecutor() && ack.revision() != latest)
                .map(ack -> ack.participant().describe())
                .collect(Collectors.toSet());
    }
}
