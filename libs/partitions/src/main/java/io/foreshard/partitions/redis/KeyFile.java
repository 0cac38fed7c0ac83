package io.foreshard.partitions.redis;

import io.foreshard.core.store.Bytes;
import io.foreshard.core.store.ItemValue;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.OptionalLong;
import java.util.function.Consumer;
import redis.clients.jedis.CommandArguments;
import redis.clients.jedis.Protocol;
import redis.clients.jedis.PushConsumerChainImpl;
import redis.clients.jedis.util.RedisInputStream;
import redis.clients.jedis.util.RedisOutputStream;

/** Keys as the commands that create them, in the protocol of Redis, which {@code redis-cli --pipe} loads. */
public final class KeyFile {

    private KeyFile() {}

    /** A key as clients know it, with a string or a hash. */
    public record Entry(int database, Bytes key, ItemValue value, OptionalLong expiresAtMillis) {

        /** Returns one command for a string, and always three for a hash. They replace what the key holds. */
        List<CommandArguments> commands() {
            if (value instanceof ItemValue.HashValue hash) {
                CommandArguments fields = command(Protocol.Command.HSET);
                hash.fields()
                        .forEach((name, content) -> fields.add(name.array()).add(content.array()));
                return List.of(command(Protocol.Command.DEL), fields, expiryCommand());
            }
            CommandArguments set = command(Protocol.Command.SET)
                    .add(((ItemValue.StringValue) value).bytes().array());
            expiresAtMillis.ifPresent(millis -> set.add("PXAT").add(millis));
            return List.of(set);
        }

        CommandArguments expiryCommand() {
            return expiresAtMillis.isPresent()
                    ? command(Protocol.Command.PEXPIREAT).add(expiresAtMillis.getAsLong())
                    : command(Protocol.Command.PERSIST);
        }

        CommandArguments command(Protocol.Command name) {
            return new CommandArguments(name).add(key.array());
        }
    }

    /** Writes a file. For one thread. */
    public static final class Output implements AutoCloseable {
        private final RedisOutputStream out;
        private int database;

        public Output(Path file) throws IOException {
            this.out = new RedisOutputStream(Files.newOutputStream(file));
        }

        public void write(Entry entry) {
            if (entry.database() != database) {
                database = entry.database();
                Protocol.sendCommand(out, new CommandArguments(Protocol.Command.SELECT).add(database));
            }
            entry.commands().forEach(command -> Protocol.sendCommand(out, command));
        }

        @Override
        public void close() throws IOException {
            out.close();
        }
    }

    /** Reads a file that {@link Output} has written. */
    public static void read(Path file, Consumer<Entry> entries) throws IOException {
        try (RedisInputStream in = new RedisInputStream(Files.newInputStream(file))) {
            int database = 0;
            while (in.available() > 0) {
                RedisRows command = next(in);
                switch (command.text(0)) {
                    case "SELECT" -> database = (int) command.number(1);
                    case "SET" ->
                        entries.accept(new Entry(database, command.bytes(1), command.value(2), numberAt(command, 4)));
                    case "DEL" -> entries.accept(hash(database, next(in), next(in)));
                    default -> throw new IOException(file + " has a command that no export writes");
                }
            }
        }
    }

    private static RedisRows next(RedisInputStream in) {
        return RedisRows.of(Protocol.read(in, PushConsumerChainImpl.of()));
    }

    private static Entry hash(int database, RedisRows fields, RedisRows expiry) {
        RedisRows pairs = new RedisRows(List.of(fields.columns().subList(2, fields.size())));
        return new Entry(database, fields.bytes(1), pairs.value(0), numberAt(expiry, 2));
    }

    private static OptionalLong numberAt(RedisRows command, int position) {
        return position < command.size() ? OptionalLong.of(command.number(position)) : OptionalLong.empty();
    }
}
