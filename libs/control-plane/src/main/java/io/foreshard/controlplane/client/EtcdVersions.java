package io.foreshard.controlplane.client;

import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Knows from etcd's changelog which versions can lose events of a watch or answer a linearizable read with old data. No patch of 3.4 is sound, because a member
 * of that series can apply refused writes when it restarts after a space alarm.
 */
final class EtcdVersions {

    private static final Pattern VERSION = Pattern.compile("(\\d{1,4})\\.(\\d{1,4})\\.(\\d{1,4}).*");
    private static final int OLDEST_MINOR = 5;

    /** The first patch with both corrections, by the minor version of etcd 3. */
    private static final Map<Integer, Integer> FIRST_SOUND_PATCH = Map.of(5, 28, 6, 9);

    private EtcdVersions() {}

    static Optional<String> warning(String version) {
        Matcher parts = VERSION.matcher(version);
        if (!parts.matches()) {
            return Optional.of("reports a version that cannot be judged: " + version);
        }
        int minor = Integer.parseInt(parts.group(2));
        int series = Math.max(minor, OLDEST_MINOR);
        int sound = FIRST_SOUND_PATCH.getOrDefault(series, 0);
        boolean isFaulty = parts.group(1).equals("3") && (minor < series || Integer.parseInt(parts.group(3)) < sound);
        String faults = minor < OLDEST_MINOR
                ? "that can make members differ, and is no longer maintained"
                : "in reads or watches";
        return isFaulty
                ? Optional.of("runs version " + version + ", which has known faults " + faults + ": upgrade it to 3."
                        + series + "." + sound + " or later")
                : Optional.empty();
    }
}
