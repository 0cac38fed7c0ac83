package io.foreshard.sidecar.command;

import io.foreshard.configuration.SidecarSettings;
import io.foreshard.core.store.Bytes;
import io.foreshard.sidecar.resp.Reply;
import java.time.InstantSource;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;
import java.util.Set;

/**
 * The latest slow commands, as Redis's SLOWLOG has them, with shortened arguments. The duration is the time that the client waited, which
 * includes the item's home. Thread-safe.
 */
public final class SlowLog {

    private static final int MAX_ARGUMENTS = 32;
    private static final int MAX_BYTES = 128;
    private static final int SHOWN = 10;

    /** The command and its key. The rest may be a customer's data, which must not outlast its deletion or appear in a region that a policy forbids. */
    private static final int SHOWN_ARGUMENTS = 2;

    /** They carry passwords. */
    private static final Set<String> SECRET = Set.of("auth", "hello");

    private final long thresholdNanos;
    private final int length;
    private final InstantSource clock;
    private final Deque<Reply> entries = new ArrayDeque<>();
    private long nextId;

    public SlowLog(SidecarSettings.SlowLog settings, InstantSource clock) {
        this.thresholdNanos = settings.threshold().toNanos();
        this.length = settings.length();
        this.clock = clock;
    }

    /** Whether a command of this duration is to be recorded. */
    public boolean isSlow(long nanos) {
        return nanos >= thresholdNanos;
    }

    /** A slow command was answered. */
    public void note(String command, byte[][] request, long nanos, ClientSession session) {
        if (length > 0 && !SECRET.contains(command)) {
            add(request, nanos, session);
        }
    }

    private synchronized void add(byte[][] request, long nanos, ClientSession session) {
        if (entries.size() == length) {
            entries.removeLast();
        }
        entries.addFirst(new Reply.Array(List.of(
                new Reply.Amount(nextId++),
                new Reply.Amount(clock.millis() / 1000),
                new Reply.Amount(nanos / 1000),
                new Reply.Array(shortened(request)),
                Reply.Bulk.of(session.remoteAddress()),
                Reply.Bulk.of(session.name()))));
    }

    private static List<Reply> shortened(byte[][] request) {
        boolean all = request.length <= MAX_ARGUMENTS;
        List<Reply> shown = new ArrayList<>();
        for (int i = 0; i < (all ? request.length : MAX_ARGUMENTS - 1); i++) {
            shown.add(
                    i < SHOWN_ARGUMENTS
                            ? shortened(request[i])
                            : Reply.Bulk.of("... (" + request[i].length + " bytes)"));
        }
        if (!all) {
            shown.add(Reply.Bulk.of("... (" + (request.length - MAX_ARGUMENTS + 1) + " more arguments)"));
        }
        return shown;
    }

    private static Reply shortened(byte[] argument) {
        if (argument.length <= MAX_BYTES) {
            return new Reply.Bulk(Bytes.wrap(argument));
        }
        Bytes rest = Bytes.utf8("... (" + (argument.length - MAX_BYTES) + " more bytes)");
        return new Reply.Bulk(Bytes.wrap(Arrays.copyOf(argument, MAX_BYTES)).concat(rest));
    }

    /** SLOWLOG GET, LEN and RESET, for users that may access every key. */
    synchronized Reply command(Arguments arguments, ClientSession session) throws CommandException {
        if (!session.mayTouchEverything()) {
            throw new CommandException(
                    "NOPERM SLOWLOG shows the keys of all users, and this user may not access all keys");
        }
        String word = arguments.word(1);
        int most = word.equals("get") ? 3 : 2;
        if (!Set.of("get", "len", "reset").contains(word)) {
            throw arguments.unknownSubcommand();
        }
        if (arguments.count() > most) {
            throw CommandException.wrongArity("slowlog|" + word);
        }
        return switch (word) {
            case "get" ->
                new Reply.Array(entries.stream().limit(count(arguments)).toList());
            case "len" -> new Reply.Amount(entries.size());
            default -> {
                entries.clear();
                yield Reply.OK;
            }
        };
    }

    private static long count(Arguments arguments) throws CommandException {
        String wrong = "ERR count should be greater than or equal to -1";
        long count = arguments.count() == 2 ? SHOWN : arguments.integer(2, wrong);
        if (count < -1) {
            throw new CommandException(wrong);
        }
        return count == -1 ? Long.MAX_VALUE : count;
    }
}
