package io.foreshard.spring.boot;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.DirectFieldAccessor;
import org.springframework.dao.DataAccessException;
import org.springframework.data.redis.core.RedisCallback;
import org.springframework.data.redis.core.RedisOperations;
import org.springframework.session.SessionIdGenerator;
import org.springframework.session.data.redis.RedisSessionRepository;

/** Draws several ids with the application's own generator, and takes the first whose session would start in this region. Thread-safe. */
final class LocalSessionIds implements SessionIdGenerator {

    private static final Logger LOG = LoggerFactory.getLogger(LocalSessionIds.class);

    /** With three regions, none of them is local in two of a million logins. */
    private static final int CANDIDATES = 32;

    private final SessionIdGenerator own;
    private final RedisOperations<String, Object> sidecar;
    private final String prefix;
    private final AtomicBoolean isFailing = new AtomicBoolean();

    private LocalSessionIds(SessionIdGenerator own, RedisOperations<String, Object> sidecar, String prefix) {
        this.own = own;
        this.sidecar = sidecar;
        this.prefix = prefix;
    }

    /** The repository has no getters for its generator and its namespace, and an annotation, a property or a customizer may have set either. */
    static void installIn(RedisSessionRepository repository) {
        var fields = new DirectFieldAccessor(repository);
        var own = (SessionIdGenerator) Objects.requireNonNull(fields.getPropertyValue("sessionIdGenerator"));
        String prefix = fields.getPropertyValue("keyNamespace") + "sessions:";
        repository.setSessionIdGenerator(new LocalSessionIds(own, repository.getSessionRedisOperations(), prefix));
    }

    @Override
    public String generate() {
        List<String> ids = Stream.generate(own::generate).limit(CANDIDATES).toList();
        return firstLocal(ids).orElse(ids.get(0));
    }

    /** A session works wherever it starts, so no failure of this question may fail a login. */
    private Optional<String> firstLocal(List<String> ids) {
        byte[][] keys = ids.stream().map(id -> (prefix + id).getBytes(UTF_8)).toArray(byte[][]::new);
        try {
            Object reply = sidecar.execute((RedisCallback<Object>) redis -> redis.execute("FORESHARD.NEAR", keys));
            isFailing.set(false);
            return reply instanceof byte[] key
                    ? Optional.of(new String(key, UTF_8).substring(prefix.length()))
                    : Optional.empty();
        } catch (DataAccessException e) {
            warnOnce(e);
            return Optional.empty();
        }
    }

    /** The message is left out, because a Redis that lacks the command repeats its arguments, and the first of them becomes the session's key. */
    private void warnOnce(DataAccessException failure) {
        if (!isFailing.getAndSet(true)) {
            LOG.warn(
                    "New sessions may start in other regions, because FORESHARD.NEAR has failed ({}). Check that"
                            + " spring.data.redis names a running sidecar of release 0.6 or later.",
                    failure.getMostSpecificCause().getClass().getSimpleName());
        }
    }
}
