package io.foreshard.sidecar.command;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.foreshard.core.store.Bytes;
import io.foreshard.sidecar.items.Key;
import io.foreshard.sidecar.resp.Reply;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.stream.IntStream;

/** The arguments of one command, read as strictly as Redis reads them. */
final class Arguments {

    static final String NOT_AN_INTEGER = "ERR value is not an integer or out of range";
    static final String SYNTAX = "ERR syntax error";

    private static final int MAX_DIGITS = 20;
    private static final int OVERHEAD_BYTES = 100;

    private final byte[][] all;
    private final ClientSession session;
    private final KeySpace keys;

    Arguments(byte[][] all, ClientSession session, KeySpace keys) {
        this.keys = keys;
        this.all = all;
        this.session = session;
    }

    /** The command's name included. */
    int count() {
        return all.length;
    }

    /** The memory that they hold, roughly. */
    long size() {
        return Arrays.stream(all)
                .mapToLong(argument -> OVERHEAD_BYTES + argument.length)
                .sum();
    }

    /** The sum of their lengths. */
    long length() {
        return Arrays.stream(all).mapToLong(argument -> argument.length).sum();
    }

    /** The same arguments for use on another thread, whatever the connection does meanwhile. */
    Arguments detached() {
        return new Arguments(all, session.copy(), keys);
    }

    /** Another request of the same connection. */
    Arguments with(byte[][] request) {
        return new Arguments(request, session, keys);
    }

    /** Of the connection that sent them. */
    ClientSession session() {
        return session;
    }

    /** The command's name, in lower case. */
    String command() {
        return word(0);
    }

    String text(int index) {
        return new String(all[index], UTF_8);
    }

    /** In lower case, for names and options. */
    String word(int index) {
        return text(index).toLowerCase(Locale.ROOT);
    }

    /** In lower case. */
    List<String> wordsFrom(int index) {
        return IntStream.range(index, all.length).mapToObj(this::word).toList();
    }

    Bytes bytes(int index) {
        return Bytes.wrap(all[index]);
    }

    List<Bytes> allFrom(int index) {
        return Arrays.stream(all, index, all.length).map(Bytes::wrap).toList();
    }

    Key key(int index) throws CommandException {
        return keys.key(session.database(), all[index]);
    }

    List<Key> keysFrom(int index) throws CommandException {
        List<Key> found = new ArrayList<>(all.length - index);
        for (int i = index; i < all.length; i++) {
            found.add(key(i));
        }
        return found;
    }

    long integer(int index) throws CommandException {
        return integer(index, NOT_AN_INTEGER);
    }

    /** No plus, no white space, no leading zero, no minus zero: only what a number would be printed as. */
    long integer(int index, String error) throws CommandException {
        String text = all[index].length > MAX_DIGITS ? "" : text(index);
        try {
            long value = Long.parseLong(text);
            if (!Long.toString(value).equals(text)) {
                throw new CommandException(error);
            }
            return value;
        } catch (NumberFormatException e) {
            throw new CommandException(error);
        }
    }

    CommandException unknownSubcommand() {
        String word = text(1);
        String cut = word.length() > 128 ? word.substring(0, 128) : word;
        String name = command().toUpperCase(Locale.ROOT);
        return new CommandException(Reply.Failure.unknownSubcommand("'" + cut + "'. Try " + name + " HELP."));
    }
}
