package io.foreshard.sidecar.command;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.foreshard.core.store.Bytes;
import io.foreshard.core.types.Scores;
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
    static final String NOT_A_FLOAT = "ERR value is not a valid float";
    static final String SYNTAX = "ERR syntax error";

    private static final int MAX_DIGITS = 20;
    private static final int OVERHEAD_BYTES = 100;

    private final byte[][] all;
    private final ClientSession session;
    private final KeySpace keys;
    private final boolean writes;

    /** @param writes whether the user needs the right to write its keys, and not only to read them */
    Arguments(byte[][] all, ClientSession session, KeySpace keys, boolean writes) {
        this.writes = writes;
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
        return new Arguments(all, session.copy(), keys, writes);
    }

    /** Another request of the same connection. */
    Arguments with(byte[][] request, Command command) {
        return new Arguments(request, session, keys, command.writes());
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
        return key(index, session.database());
    }

    /** Every key of a command comes from here, so none escapes the check of the user's rights. */
    Key key(int index, int database) throws CommandException {
        if (!session.mayTouchEverything() && !session.user().orElseThrow().mayAccess(all[index], writes)) {
            throw CommandException.noPermission();
        }
        return keys.key(database, all[index]);
    }

    List<Key> keysFrom(int index) throws CommandException {
        return keys(index, all.length - index);
    }

    List<Key> keys(int index, int count) throws CommandException {
        List<Key> found = new ArrayList<>(count);
        for (int i = index; i < index + count; i++) {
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

    /** Returns an integer, or fails with the same error for a smaller one as for none. */
    long atLeast(long min, int index, String error) throws CommandException {
        long value = integer(index, error);
        if (value < min) {
            throw new CommandException(error);
        }
        return value;
    }

    /** Returns the number of elements that a command is to take. */
    int count(int index) throws CommandException {
        return (int) Math.min(Integer.MAX_VALUE, atLeast(0, index, "ERR value is out of range, must be positive"));
    }

    double score(int index, String error) throws CommandException {
        return Scores.parse(text(index)).orElseThrow(() -> new CommandException(error));
    }

    /** Returns true for the first word and false for the second. */
    boolean either(int index, String first, String second) throws CommandException {
        requireSyntax(word(index).equals(first) || word(index).equals(second));
        return word(index).equals(first);
    }

    /** Returns whether this option stands here, with so many arguments after it. */
    boolean hasOption(int index, String name, int following) {
        return index + following < all.length && word(index).equals(name);
    }

    static void requireSyntax(boolean holds) throws CommandException {
        if (!holds) {
            throw new CommandException(SYNTAX);
        }
    }

    CommandException unknownSubcommand() {
        String word = text(1);
        String cut = word.length() > 128 ? word.substring(0, 128) : word;
        String name = command().toUpperCase(Locale.ROOT);
        return new CommandException(Reply.Failure.unknownSubcommand("'" + cut + "'. Try " + name + " HELP."));
    }
}
