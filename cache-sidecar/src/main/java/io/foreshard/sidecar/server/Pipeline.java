package io.foreshard.sidecar.server;

import io.foreshard.sidecar.command.Plan;
import io.foreshard.sidecar.items.Key;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The commands of one connection that are in work, in the order of their replies. A pipelined connection sees what it would see one command at a time, but
 * commands on different keys run in parallel. Of those on the same key a read waits for the one before it, and so do scripts and transactions, and a write waits for all of those; writes are started in their
 * order without waiting, since {@link io.foreshard.sidecar.items.WriteSequence} keeps it. A command without keys waits for all before it and delays all after
 * it. Belongs to the event loop.
 */
final class Pipeline {

    /** What writes in work may hold in memory, and one command. */
    private static final long MAX_WRITE_BYTES = 1 << 20;

    /** Changes in work, and one command: others use the same homes. */
    private static final int MAX_CHANGES = 512;

    private final Deque<Slot> slots = new ArrayDeque<>();
    private final Deque<Slot> ready = new ArrayDeque<>();

    /** The last command on each key, unless it is done. */
    private final Map<Key, Slot> latest = new HashMap<>();

    private final int maxDepth;
    private int changes;
    private long writeBytes;
    private boolean exclusive;

    Pipeline(int maxDepth) {
        this.maxDepth = maxDepth;
    }

    boolean isEmpty() {
        return slots.isEmpty();
    }

    boolean isFull() {
        return slots.size() >= maxDepth || changes >= MAX_CHANGES || writeBytes >= MAX_WRITE_BYTES;
    }

    /** Whether a command with this plan may be added now; else nothing after it may be either. */
    boolean mayAdd(Plan plan) {
        return slots.isEmpty() || plan instanceof Plan.Answer || (hasKeys(plan) && !exclusive && !isFull());
    }

    private static boolean hasKeys(Plan plan) {
        return !(plan instanceof Plan.Inquiry || plan instanceof Plan.Computation || plan instanceof Plan.Disconnect);
    }

    /** It is started by {@link #pollReady}, or has its reply already. */
    void add(Slot slot) {
        slots.add(slot);
        if (slot.plan instanceof Plan.Answer) {
            return;
        }
        for (Key key : slot.keys) {
            queue(slot, key);
        }
        if (!hasKeys(slot.plan)) {
            exclusive = true;
        } else if (!(slot.plan instanceof Plan.Read)) {
            changes += slot.keys.size();
            writeBytes += bytesOf(slot);
        }
        if (slot.blockers == 0) {
            ready.add(slot);
        }
    }

    private void queue(Slot slot, Key key) {
        Slot before = latest.put(key, slot);
        if (before == null || before == slot) {
            return;
        }
        if (!(slot.plan instanceof Plan.Write && before.plan instanceof Plan.Write)) {
            before.afterEnd = with(before.afterEnd, slot);
        } else if (!before.started) {
            before.afterStart = with(before.afterStart, slot);
        }
    }

    private static List<Slot> with(List<Slot> blocked, Slot slot) {
        slot.blockers++;
        List<Slot> all = blocked.isEmpty() ? new ArrayList<>(2) : blocked;
        all.add(slot);
        return all;
    }

    private static long bytesOf(Slot slot) {
        long bytes = 0;
        if (slot.plan instanceof Plan.Update update) {
            bytes = update.heldBytes();
        } else if (slot.plan instanceof Plan.Steps steps) {
            bytes = steps.heldBytes();
        }
        for (byte[] argument : slot.request) {
            bytes += argument.length;
        }
        return bytes;
    }

    /** The next command to start, or null. */
    @Nullable
    Slot pollReady() {
        Slot next = ready.poll();
        if (next != null) {
            next.started = true;
            release(next.afterStart);
        }
        return next;
    }

    private void release(List<Slot> blocked) {
        for (Slot slot : blocked) {
            if (--slot.blockers == 0) {
                ready.add(slot);
            }
        }
    }

    /** The slot has its reply. */
    void completed(Slot slot) {
        slot.keys.forEach(key -> latest.remove(key, slot));
        if (!hasKeys(slot.plan)) {
            exclusive = false;
        } else if (!(slot.plan instanceof Plan.Read)) {
            changes -= slot.keys.size();
            writeBytes -= bytesOf(slot);
        }
        release(slot.afterEnd);
    }

    /** The next slot whose reply is due, or null. */
    @Nullable
    Slot pollDone() {
        Slot head = slots.peek();
        return head != null && head.reply != null ? slots.poll() : null;
    }
}
