package io.foreshard.controlplane.client;

import com.google.common.util.concurrent.Uninterruptibles;
import io.etcd.jetcd.cluster.Member;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * Whether the members of etcd hold the same data. etcd raises no alarm by default for a member that differs, and that member answers reads from its own data.
 * All members are known to agree only if both lists are empty. Immutable.
 *
 * @param size the number of members, or 0 if etcd did not list them
 * @param differences the members that differ, with the remedy
 * @param doubts the members that could not be compared, with the reason
 */
public record MemberComparison(int size, List<String> differences, List<String> doubts) {

    /** A compaction may reach the members between two calls, so only the last of several readings can count against them. */
    private static final int MAX_READINGS = 3;

    private static final Duration PAUSE = Duration.ofMillis(200);

    public MemberComparison {
        differences = List.copyOf(differences);
        doubts = List.copyOf(doubts);
    }

    /** Asks all members, and waits for their answers. It writes nothing. */
    public static MemberComparison of(EtcdClient client) {
        List<Member> members;
        try {
            members = client.await(client.read(
                            "list the members", etcd -> etcd.getClusterClient().listMember()))
                    .getMembers();
        } catch (ControlPlaneException e) {
            return new MemberComparison(0, List.of(), List.of("its members could not be compared: " + e.getMessage()));
        }
        if (members.size() == 1) {
            return new MemberComparison(1, List.of(), List.of());
        }
        try (MemberSurvey survey = new MemberSurvey(client.options())) {
            List<MemberReading> readings = survey.read();
            for (int taken = 1; taken < MAX_READINGS && !isSettled(readings); taken++) {
                Uninterruptibles.sleepUninterruptibly(PAUSE);
                readings = survey.read();
            }
            return judge(members, readings, survey.failures());
        }
    }

    private static boolean isSettled(List<MemberReading> readings) {
        return disputed(readings).isEmpty() && areComparable(readings);
    }

    private static List<MemberReading> disputed(List<MemberReading> readings) {
        return readings.stream()
                .filter(one -> readings.stream().anyMatch(one::contradicts))
                .toList();
    }

    private static boolean areComparable(List<MemberReading> readings) {
        List<MemberReading> hashed =
                readings.stream().filter(one -> one.hash().isPresent()).toList();
        return hashed.stream().allMatch(one -> one.isComparable(hashed.get(0)));
    }

    /** @param failures why an endpoint gave no reading, or no hash */
    static MemberComparison judge(List<Member> members, List<MemberReading> readings, Map<URI, String> failures) {
        List<String> differences = differences(members, readings);
        List<String> doubts = new ArrayList<>();
        failures.forEach((endpoint, why) -> doubts.add("the hash of " + endpoint + " could not be compared: " + why));
        List<String> unseen = members.stream()
                .filter(member -> readings.stream().noneMatch(one -> one.memberId() == member.getId()))
                .map(MemberComparison::name)
                .toList();
        if (!unseen.isEmpty()) {
            doubts.add("the members " + unseen
                    + " were not compared, because no address in etcd.endpoints has answered for them");
        }
        if (differences.isEmpty() && !areComparable(readings)) {
            doubts.add(
                    "the hashes could not be compared, because the members have compacted their histories to different"
                            + " revisions: run the check again after the next compaction");
        }
        return new MemberComparison(members.size(), differences, doubts);
    }

    private static List<String> differences(List<Member> members, List<MemberReading> readings) {
        List<MemberReading> outvoted = MemberReading.outvoted(readings, members.size());
        List<MemberReading> others =
                readings.stream().filter(one -> !outvoted.contains(one)).toList();
        if (disputed(readings).isEmpty()) {
            return List.of();
        }
        if (2 * MemberReading.countMembers(others) <= members.size()
                || !disputed(others).isEmpty()) {
            return List.of(
                    "its members differ, and no majority shows which are right: "
                            + readings.stream()
                                    .map(one -> one.endpoint() + " has " + one.describe())
                                    .collect(Collectors.joining("; "))
                            + ". Bring back any member that is down and check again, or else restore etcd and run foreshard reconcile");
        }
        return members.stream()
                .flatMap(member -> outvoted.stream()
                        .filter(one -> one.memberId() == member.getId())
                        .limit(1)
                        .map(one -> replacement(member, one, others)))
                .toList();
    }

    private static String replacement(Member member, MemberReading reading, List<MemberReading> sound) {
        List<URI> endpoints = sound.stream().map(MemberReading::endpoint).toList();
        String peers = member.getPeerURIs().stream().map(URI::toString).collect(Collectors.joining(","));
        return "member " + name(member) + " at " + reading.endpoint() + " differs from the majority ("
                + reading.describe() + ", instead of " + sound.get(0).describe() + "): stop it, run "
                + EtcdCheck.etcdctl(endpoints, "member remove " + Long.toHexString(member.getId())) + " and "
                + EtcdCheck.etcdctl(endpoints, "member add " + name(member) + " --peer-urls=" + peers)
                + ", start it with an empty data folder and --initial-cluster-state=existing, and run foreshard reconcile";
    }

    /** A member that was added has no name until it has started. */
    private static String name(Member member) {
        return member.getName().isEmpty() ? Long.toHexString(member.getId()) : member.getName();
    }
}
