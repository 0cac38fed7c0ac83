package io.foreshard.sidecar;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;

/**
 * Replies byte for byte, save for what Redis itself leaves open: the order of fields and of a set's members, and by how much a time to live has shrunk
 * between two servers that are asked one after the other.
 */
final class ReplyComparison {

    private static final long MILLIS_APART = 5000;

    private ReplyComparison() {}

    static boolean same(String[] call, String ours, String theirs) {
        return switch (call[0].toLowerCase(Locale.ROOT)) {
            case "ttl", "expiretime" -> near(ours, theirs, 1);
            case "pttl", "pexpiretime" -> near(ours, theirs, MILLIS_APART);
            case "hgetall" -> sorted(ours, 2).equals(sorted(theirs, 2));
            case "hkeys", "hvals", "smembers", "sinter", "sunion", "sdiff" ->
                sorted(ours, 1).equals(sorted(theirs, 1));
            default -> ours.equals(theirs) || ours.equals(withoutNegativeZero(theirs));
        };
    }

    /** Redis itself answers 0 or -0 for the same score, depending on how it has encoded the sorted set. */
    private static String withoutNegativeZero(String reply) {
        return reply.replace(",-0\r\n", ",0\r\n").replace("$2\r\n-0\r\n", "$1\r\n0\r\n");
    }

    /** Numbers above zero, this far apart at most; anything else must be the same. */
    private static boolean near(String ours, String theirs, long apart) {
        if (ours.equals(theirs)) {
            return true;
        }
        boolean numbers = ours.matches(":[1-9]\\d*\r\n") && theirs.matches(":[1-9]\\d*\r\n");
        return numbers && Math.abs(number(ours) - number(theirs)) <= apart;
    }

    private static long number(String reply) {
        return Long.parseLong(reply.substring(1, reply.length() - 2));
    }

    /** The head of an array or a map, and its bulk strings in groups of this many, in order. */
    private static List<String> sorted(String reply, int group) {
        int at = reply.indexOf("\r\n") + 2;
        List<String> groups = new ArrayList<>();
        while (at < reply.length() && reply.charAt(0) != '-') {
            int start = at;
            for (int i = 0; i < group; i++) {
                int lineEnd = reply.indexOf("\r\n", at);
                at = lineEnd + 2 + Integer.parseInt(reply.substring(at + 1, lineEnd)) + 2;
            }
            groups.add(reply.substring(start, at));
        }
        Collections.sort(groups);
        groups.add(0, reply.substring(0, reply.indexOf("\r\n")));
        return groups;
    }
}
