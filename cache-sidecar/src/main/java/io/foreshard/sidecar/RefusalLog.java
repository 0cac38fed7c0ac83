package io.foreshard.sidecar;

import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.MeterRegistry;
import java.util.Locale;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Counts refused commands and logs each kind of refusal once, because many libraries swallow errors of their cache. Thread-safe. */
final class RefusalLog {

    private static final Logger LOG = LoggerFactory.getLogger(RefusalLog.class);

    /** The sidecar has fewer kinds than this, but a script can return any error. */
    private static final int MAX_KINDS = 1_000;

    private static final int MAX_LOGGED_LENGTH = 300;

    private final MeterRegistry registry;
    private final Set<String> logged = ConcurrentHashMap.newKeySet();

    RefusalLog(MeterRegistry registry) {
        this.registry = registry;
    }

    void add(String command, String refusal) {
        Counter.builder("foreshard.sidecar.refusals")
                .description("Commands that Redis would have executed and the sidecar refused")
                .tag("command", command)
                .register(registry)
                .increment();
        String text = refusal.substring(0, Math.min(refusal.length(), MAX_LOGGED_LENGTH));
        if (logged.size() < MAX_KINDS && logged.add(command + " " + text)) {
            LOG.warn(
                    "a client's {} was refused, which is logged only once: {}",
                    command.toUpperCase(Locale.ROOT),
                    text.replaceAll("\\p{Cntrl}", " "));
        }
    }
}
