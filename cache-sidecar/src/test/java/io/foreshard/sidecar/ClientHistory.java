package io.foreshard.sidecar;

import io.foreshard.core.ItemId;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * What clients have asked about the keys of one customer, and whether a plain Redis can give the same replies in some order. A refused command is in no
 * order. One whose outcome is unknown is in it at most once, at any time after it was sent. Commands are written as in {@link WireCase}. For one thread.
 */
final class ClientHistory {

    private static final Pattern WORD = Pattern.compile("\"[^\"]*\"|\\S+");
    private static final Pattern REFUSAL =
            Pattern.compile("(\\*\\d+\r\n)?(-(TRYAGAIN|UNAVAILABLE|OVERLOADED) .*\r\n)+");
    private static final String STATE =
            "GET SIBLING & LLEN SIBLING & GET KEY & HMGET KEY f g & LRANGE KEY 0 -1 & SCARD KEY & ZSCORE KEY a & TTL KEY";
    private static final int TTL_STEP_SECONDS = 1000;

    private final Map<String, String> keys;
    private final List<Call> calls = new ArrayList<>();
    private int time;

    /** Commands that take effect together: a single one, a transaction, or the reads of a key's state. Without replies, any are right. */
    private record Call(String commands, List<String> replies, RawConnection client, int sent, int answered) {

        /** A batch is refused if all its commands are. */
        boolean isRefused() {
            return REFUSAL.matcher(lastReply()).matches();
        }

        /** A batch has the error among its elements. */
        boolean isUnknown() {
            return lastReply().contains("-UNKNOWN ");
        }

        private String lastReply() {
            return replies.isEmpty() ? "" : replies.getLast();
        }

        boolean precedes(Call other) {
            return !isUnknown() && answered < other.answered && (answered < other.sent || client.equals(other.client));
        }

        @Override
        public String toString() {
            return commands + " -> "
                    + String.join(", ", replies).replace("\r\n", " ").strip();
        }
    }

    /** A pipeline whose replies have not been read. */
    record Sent(RawConnection client, List<String> calls, int time) {}

    ClientHistory(ItemId item) {
        this.keys = Map.of("KEY", item.key(), "SIBLING", siblingOf(item).key());
    }

    static ItemId siblingOf(ItemId item) {
        return new ItemId(item.customerId(), "sibling");
    }

    Sent send(RawConnection client, String pipeline) throws IOException {
        List<String> parts = split(pipeline, ";");
        client.send(encode(parts));
        return new Sent(client, parts, ++time);
    }

    void receive(Sent sent) throws IOException {
        for (String commands : sent.calls()) {
            // The gap leaves room for a step within the call.
            time += 2;
            calls.add(new Call(commands, replies(sent.client(), commands), sent.client(), sent.time(), time));
        }
    }

    void call(RawConnection client, String pipeline) throws IOException {
        receive(send(client, pipeline));
    }

    void readState(RawConnection client) throws IOException {
        call(client, STATE);
    }

    /** Returns whether a call was refused, or has an unknown outcome. */
    boolean hasFailures() {
        return calls.stream().anyMatch(call -> call.isRefused() || call.isUnknown());
    }

    boolean fitsSomeOrderOn(RawConnection redis) throws IOException {
        List<Call> possible = calls.stream().filter(call -> !call.isRefused()).toList();
        return fits(List.of(), possible, redis);
    }

    /** Extends an order that fits by each call that may come next. */
    private boolean fits(List<Call> order, List<Call> remaining, RawConnection redis) throws IOException {
        if (remaining.stream().allMatch(Call::isUnknown)) {
            return replays(order, redis);
        }
        List<Call> candidates = remaining.stream()
                .filter(call -> remaining.stream().noneMatch(other -> other.precedes(call)))
                .toList();
        if (candidates.size() > 1 && !replays(order, redis)) {
            return false;
        }
        for (Call next : candidates) {
            List<Call> longer = new ArrayList<>(order);
            longer.add(next);
            List<Call> rest = new ArrayList<>(remaining);
            rest.remove(next);
            if (fits(longer, rest, redis)) {
                return true;
            }
        }
        return false;
    }

    /** One connection serves for all clients, because a write breaks the WATCH of its own connection too. */
    private boolean replays(List<Call> order, RawConnection redis) throws IOException {
        String reset = "UNWATCH & DEL KEY SIBLING";
        List<String> all = new ArrayList<>(List.of(reset));
        order.forEach(call -> all.add(call.commands()));
        redis.send(encode(all));
        replies(redis, reset);
        boolean same = true;
        for (Call call : order) {
            List<String> replies = replies(redis, call.commands());
            same &= call.isUnknown() || call.replies().equals(replies);
        }
        return same;
    }

    private byte[] encode(List<String> parts) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        parts.stream()
                .flatMap(part -> split(part, "&").stream())
                .forEach(command -> bytes.writeBytes(RawConnection.encode(words(command))));
        return bytes.toByteArray();
    }

    private List<String> words(String command) {
        return WORD.matcher(command)
                .results()
                .map(MatchResult::group)
                .map(word -> keys.getOrDefault(word, word.replace("\"", "")))
                .toList();
    }

    private static List<String> replies(RawConnection connection, String commands) throws IOException {
        List<String> replies = new ArrayList<>();
        for (String command : split(commands, "&")) {
            String reply = connection.reply();
            replies.add(command.startsWith("TTL") && reply.matches(":\\d+\r\n") ? rounded(reply) : reply);
        }
        return replies;
    }

    private static String rounded(String seconds) {
        double steps = Double.parseDouble(seconds.substring(1)) / TTL_STEP_SECONDS;
        return ":" + Math.round(steps) * TTL_STEP_SECONDS;
    }

    private static List<String> split(String text, String separator) {
        return Arrays.stream(text.split(separator))
                .map(String::strip)
                .filter(part -> !part.isEmpty())
                .toList();
    }

    @Override
    public String toString() {
        return calls.stream().map(call -> "\n    " + call).collect(Collectors.joining());
    }
}
