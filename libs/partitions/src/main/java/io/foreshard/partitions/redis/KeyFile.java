package io.foreshard.partitions.redis;

import io.foreshard.core.store.Bytes;
import io.foreshard.core.store.Element;
import io.foreshard.core.store.Elements;
import io.foreshard.core.store.ItemValue;
import io.foreshard.core.types.Positions;
import io.foreshard.core.types.Scores;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import redis.clients.jedis.CommandArguments;
import redis.clients.jedis.Protocol;
import redis.clients.jedis.PushConsumerChainImpl;
import redis.clients.jedis.util.RedisInputStream;
import redis.clients.jedis.util.RedisOutputStream;

/** Keys as the commands that create them, in the protocol of Redis, which {@code redis-cli --pipe} loads. */
public final class KeyFile {

    private static final Map<ItemValue.Type, Protocol.Command> ADDING = Map.of(
            ItemValue.Type.HASH, Protocol.Command.HSET,
            ItemValue.Type.LIST, Protocol.Command.RPUSH,
            ItemValue.Type.SET, Protocol.Command.SADD,
            ItemValue.Type.ZSET, Protocol.Command.ZADD);

    private KeyFile() {}

    /** A key as clients know it, and its value. */
    public record Entry(int database, Bytes key, ItemValue value, OptionalLong expiresAtMillis) {

        /** Returns one command for a string, and always three for a collection. They replace what the key holds. */
        List<CommandArguments> commands() {
            if (value instanceof ItemValue.CollectionValue collection) {
                return List.of(command(Protocol.Command.DEL), addCommand(collection.elements()), expiryCommand());
            }
            CommandArguments set = command(Protocol.Command.SET)
                    .add(((ItemValue.StringValue) value).bytes().array());
            expiresAtMillis.ifPresent(millis -> set.add("PXAT").add(millis));
            return List.of(set);
        }

        /** Returns the command that adds these elements of its collection. */
        CommandArguments addCommand(List<Element> elements) {
            CommandArguments add = command(Objects.requireNonNull(ADDING.get(value.type())));
            for (Element element : elements) {
                switch (value.type()) {
                    case LIST -> add.add(element.value().array());
                    case SET -> add.add(element.name().array());
                    case ZSET ->
                        add.add(Scores.format(Scores.decode(element.value())))
                                .add(element.name().array());
                    default ->
                        add.add(element.name().array()).add(element.value().array());
                }
            }
            return add;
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
                        entries.accept(new Entry(
                                database,
                                command.bytes(1),
                                new ItemValue.StringValue(command.bytes(2)),
                                numberAt(command, 4)));
                    case "DEL" -> {
                        RedisRows add = next(in);
                        entries.accept(new Entry(database, add.bytes(1), collection(add, file), numberAt(next(in), 2)));
                    }
                    default -> throw foreign(file);
                }
            }
        }
    }

    private static RedisRows next(RedisInputStream in) {
        return RedisRows.of(Protocol.read(in, PushConsumerChainImpl.of()));
    }

    private static ItemValue collection(RedisRows add, Path file) throws IOException {
        ItemValue.Type type = ADDING.keySet().stream()
                .filter(one -> String.valueOf(ADDING.get(one)).equals(add.text(0)))
                .findAny()
                .orElseThrow(() -> foreign(file));
        if (type == ItemValue.Type.LIST) {
            return new ItemValue.CollectionValue(
                    type, Positions.listOf(IntStream.range(2, add.size()).mapToObj(add::bytes)));
        }
        Elements.Builder elements = new Elements.Builder();
        for (int i = 2; i < add.size(); i += type == ItemValue.Type.SET ? 1 : 2) {
            elements.add(
                    switch (type) {
                        case SET -> new Element(add.bytes(i), Bytes.EMPTY);
                        case ZSET ->
                            new Element(
                                    add.bytes(i + 1),
                                    Scores.encode(Scores.parse(add.text(i)).orElseThrow(() -> foreign(file))));
                        default -> new Element(add.bytes(i), add.bytes(i + 1));
                    });
        }
        return new ItemValue.CollectionValue(type, elements.build());
    }

    private static IOException foreign(Path file) {
        return new IOException(file + " has a command that no export writes");
    }

    private static OptionalLong numberAt(RedisRows command, int position) {
        return position < command.size() ? OptionalLong.of(command.number(position)) : OptionalLong.empty();
    }
}
