package io.foreshard.partitions.redis;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.collect.Lists;
import io.foreshard.core.ItemId;
import io.foreshard.core.PartitionId;
import io.foreshard.core.store.ItemValue;
import io.foreshard.core.store.StoreException;
import java.net.URI;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import redis.clients.jedis.CommandArguments;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.Protocol;
import redis.clients.jedis.exceptions.JedisDataException;
import redis.clients.jedis.exceptions.JedisException;

/**
 * One connection to a sidecar, for an import. Writing as any client does is what makes an import obey policies and key rules. Failures are
 * {@link StoreException}s: OVERLOADED if a call is worth repeating, BROKEN if the sidecar refuses it, and UNREACHABLE otherwise. For one thread.
 */
public final class SidecarClient implements AutoCloseable {

    private static final int TIMEOUT_MILLIS = 60_000;
    private static final String LEASE = "foreshard_lease:";

    /** Several writes can make a value that exceeds what a sidecar takes in one command. These sizes fit the default {@code sidecar.limits}. */
    private static final int BYTES_PER_COMMAND = 4 << 20;

    private static final int ELEMENTS_PER_COMMAND = 8_000;

    private final URI address;
    private final Jedis connection;

    public SidecarClient(URI address) {
        this.address = address;
        this.connection = call(() -> new Jedis(address, TIMEOUT_MILLIS));
        var _ = call(connection::readwrite);
        // As demand, the imported keys would move to this sidecar's region.
        var unusedToo = call(connection::clientNoTouchOn);
    }

    /** Returns the lease under which the sidecar is registered in its etcd, or empty if it shows none. */
    public Optional<Long> lease() {
        return call(() -> connection.info("server"))
                .lines()
                .filter(line -> line.startsWith(LEASE))
                .map(line -> Long.valueOf(line.substring(LEASE.length())))
                .findFirst();
    }

    /** Returns whether the key was written, which it is not if it exists and is to be kept. */
    public boolean write(KeyFile.Entry entry, boolean overwrites) {
        return call(() -> {
            if (connection.getDB() != entry.database()) {
                connection.select(entry.database());
            }
            if (entry.value() instanceof ItemValue.CollectionValue
                    || entry.value().size() > BYTES_PER_COMMAND) {
                return writeInParts(entry, overwrites);
            }
            CommandArguments set = entry.commands().get(0);
            return send(overwrites ? set : set.add("NX")) != null;
        });
    }

    private boolean writeInParts(KeyFile.Entry entry, boolean overwrites) {
        send(new CommandArguments(Protocol.Command.UNWATCH));
        if (!overwrites) {
            send(entry.command(Protocol.Command.WATCH));
            if (connection.exists(entry.key().array())) {
                return false;
            }
        }
        send(new CommandArguments(Protocol.Command.MULTI));
        try {
            send(entry.command(Protocol.Command.DEL));
            parts(entry).forEach(this::send);
            send(entry.expiryCommand());
        } catch (JedisDataException e) {
            send(new CommandArguments(Protocol.Command.DISCARD));
            throw e;
        }
        if (!(send(new CommandArguments(Protocol.Command.EXEC)) instanceof List<?> replies)) {
            throw new JedisDataException("TRYAGAIN the key has changed meanwhile");
        }
        for (Object reply : replies) {
            if (reply instanceof JedisDataException refused) {
                throw refused;
            }
        }
        return true;
    }

    private static List<CommandArguments> parts(KeyFile.Entry entry) {
        if (entry.value() instanceof ItemValue.CollectionValue collection) {
            return Lists.transform(Lists.partition(collection.elements(), ELEMENTS_PER_COMMAND), entry::addCommand);
        }
        List<CommandArguments> parts = new ArrayList<>();
        byte[] string = ((ItemValue.StringValue) entry.value()).bytes().array();
        for (int from = 0; from < string.length; from += BYTES_PER_COMMAND) {
            byte[] part = Arrays.copyOfRange(string, from, Math.min(string.length, from + BYTES_PER_COMMAND));
            parts.add(entry.command(Protocol.Command.APPEND).add(part));
        }
        return parts;
    }

    /** Returns the home of a customer's rows, which is near the sidecar if the customer is new and its policy allows that. */
    public PartitionId signUp(ItemId rows) {
        return new PartitionId(RedisRows.of(
                        call(() -> connection.sendCommand(() -> "FORESHARD.SIGNUP".getBytes(UTF_8), rows.key())))
                .text(1));
    }

    private @Nullable Object send(CommandArguments command) {
        return connection.getConnection().executeCommand(command);
    }

    private <T> T call(Supplier<T> exchange) {
        try {
            return exchange.get();
        } catch (JedisDataException e) {
            RedisError error = RedisError.of(e);
            boolean passes = error == RedisError.TRYAGAIN || error == RedisError.OVERLOADED;
            throw new StoreException(
                    passes ? StoreException.Code.OVERLOADED : StoreException.Code.BROKEN,
                    "the sidecar answers: " + e.getMessage(),
                    e);
        } catch (JedisException e) {
            throw new StoreException(
                    StoreException.Code.UNREACHABLE,
                    "the sidecar at " + address.getHost() + ":" + address.getPort() + " does not answer: "
                            + RedisFailures.reason(e),
                    e);
        }
    }

    @Override
    public void close() {
        connection.close();
    }
}
