package io.foreshard.operations.ledger;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.foreshard.operations.OperationsJson;
import io.foreshard.operations.Words;
import io.foreshard.schemas.LedgerEntry;
import io.foreshard.schemas.LedgerKind;
import java.time.Instant;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Function;

/**
 * Sums the ledger for the treated customers, the control group, and the stays that an operator or a policy has imposed. An entry counts once however often it
 * comes, and a stay that is still open counts with its latest figures. Of an item's advice only the latest counts, until the item moves. Not thread-safe.
 */
public final class LedgerTotals {

    private static final double MILLIS_PER_SECOND = 1000;

    private final long sinceMillis;
    private final Map<Account, Sums> closed = new EnumMap<>(Account.class);
    private final Map<StayKey, LedgerEntry> open = new HashMap<>();
    private final Set<String> seen = new HashSet<>();
    private final Calibration calibration = new Calibration();
    private final Map<String, AdvisedMove> advised = new HashMap<>();
    private long copiedBytes;

    private enum Account {
        TREATED,
        CONTROL,
        IMPOSED;

        String label() {
            return name().toLowerCase(Locale.ROOT);
        }

        /** The planner never moves the control group, so such a move is imposed even if its stored entry lacks the mark. */
        static Account of(LedgerEntry entry) {
            if (entry.getImposed() || (entry.getControl() && entry.getPreviousRegion() != null)) {
                return IMPOSED;
            }
            return entry.getControl() ? CONTROL : TREATED;
        }
    }

    private record StayKey(String customer, String item, long begin, String region) {

        static StayKey of(LedgerEntry entry) {
            return new StayKey(entry.getCustomerId(), entry.getItemId(), entry.getBegin(), entry.getRegion());
        }
    }

    private static final class Sums {
        private final Set<String> items = new HashSet<>();
        private Benefit.Group figures = new Benefit.Group(0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0);

        private void add(LedgerEntry entry) {
            items.add(itemOf(entry));
            Double waited = entry.getWaitedMillis(); // a stored entry may have only its cost and saving
            figures = new Benefit.Group(
                    items.size(),
                    figures.accesses() + entry.getAccesses(),
                    figures.remoteAccesses() + entry.getRemoteAccesses(),
                    figures.costMillis() + entry.getCostMillis(),
                    figures.leastMillis() + entry.getLeastMillis(),
                    figures.moves() + (entry.getMoved() ? 1 : 0),
                    figures.returned() + (entry.getReturned() ? 1 : 0),
                    figures.predictedMillis() + entry.getPredictedMillis(),
                    figures.savedMillis() + entry.getSavedMillis(),
                    figures.waitedMillis() + (waited == null ? entry.getCostMillis() : waited),
                    figures.savedByMovesMillis()
                            + (waited == null ? entry.getSavedMillis() : entry.getSavedByMovesMillis()),
                    figures.savedByCopiesMillis() + entry.getSavedByCopiesMillis(),
                    figures.movedBytes() + entry.getBytes());
        }

        private Sums copy() {
            Sums copy = new Sums();
            copy.items.addAll(items);
            copy.figures = figures;
            return copy;
        }
    }

    /** @param sinceMillis entries that end before this event time are left out */
    public LedgerTotals(long sinceMillis) {
        this.sinceMillis = sinceMillis;
    }

    public void add(LedgerEntry entry) {
        if (entry.getKind() == LedgerKind.STAY) {
            open.remove(StayKey.of(entry));
        }
        if (entry.getEnd() < sinceMillis || entry.getKind() == LedgerKind.REASON) {
            return;
        }
        advised.computeIfPresent(itemOf(entry), (item, advice) -> showsMoveAfter(entry, advice) ? null : advice);
        if (entry.getKind() == LedgerKind.OPEN_STAY) {
            open.merge(
                    StayKey.of(entry),
                    entry,
                    (known, next) -> next.getAccesses() >= known.getAccesses() ? next : known);
        } else if (entry.getKind() == LedgerKind.COPIES && seen.add(entry.getId())) {
            copiedBytes += entry.getBytes();
        } else if (entry.getKind() == LedgerKind.ADVICE && seen.add(entry.getId())) {
            advised.merge(
                    itemOf(entry),
                    AdvisedMove.of(entry),
                    (known, next) -> next.time().isBefore(known.time()) ? known : next);
        } else if (entry.getKind() == LedgerKind.STAY && seen.add(entry.getId())) {
            closed.computeIfAbsent(Account.of(entry), _ -> new Sums()).add(entry);
            Double expected = entry.getExpectedAccesses();
            if (expected != null && !entry.getImposed()) {
                calibration.add(expected, entry.getAccesses() - entry.getRemoteAccesses());
            }
        }
    }

    private static String itemOf(LedgerEntry entry) {
        return entry.getCustomerId() + ":" + entry.getItemId();
    }

    private static boolean showsMoveAfter(LedgerEntry entry, AdvisedMove advice) {
        return (entry.getKind() == LedgerKind.STAY || entry.getKind() == LedgerKind.OPEN_STAY)
                && entry.getBegin() >= advice.time().toEpochMilli()
                && !entry.getRegion().equals(advice.home());
    }

    /** Returns the advice as the ledger has it. {@link AdvisedHomes} adds what the stores know, and the sums below take its result. */
    public Advice advice() {
        return new Advice(List.copyOf(advised.values()), null);
    }

    private Benefit.Group group(Account account) {
        Sums sums = closed.getOrDefault(account, new Sums()).copy();
        open.values().stream().filter(entry -> Account.of(entry) == account).forEach(sums::add);
        return sums.figures;
    }

    /** @param since the clock time from which the entries count */
    Benefit benefit(Instant since, Advice advice) {
        Benefit.Group treated = group(Account.TREATED);
        Benefit.Group control = group(Account.CONTROL);
        Benefit.Group imposed = group(Account.IMPOSED);
        return new Benefit(
                since,
                treated,
                control,
                imposed,
                advice.counted().moves(),
                advice.counted().savingMillis(),
                advice.assumed(),
                advice.unchecked(),
                copiedBytes,
                sentences(treated, control, imposed, advice));
    }

    private List<String> sentences(Benefit.Group treated, Benefit.Group control, Benefit.Group imposed, Advice advice) {
        List<String> sentences = new ArrayList<>();
        if (treated.moves() > 0 || treated.savedByMovesMillis() != 0) {
            sentences.add("The planner has made " + Words.count(treated.moves(), "move") + ". Its moves have "
                    + outcome(treated.savedByMovesMillis(), treated.movedBytes()));
        } else {
            sentences.add("The ledger has no move of the planner yet.");
        }
        if (copiedBytes > 0 || treated.savedByCopiesMillis() > 0) {
            sentences.add("Copies have " + outcome(treated.savedByCopiesMillis(), copiedBytes));
        }
        if (treated.accesses() > 0) {
            sentences.add(
                    control.accesses() > 0
                            ? "Customers that may move: " + describe(treated)
                            : describe(treated) + " Without moves and copies, they would have waited "
                                    + waitingWithout(treated) + ".");
        }
        if (control.accesses() > 0) {
            sentences.add("The control group, which the planner never moves: " + describe(control));
        }
        if (imposed.moves() > 0) {
            sentences.add("Operators and policies have made " + Words.count(imposed.moves(), "move")
                    + ". The stays after them are counted separately.");
        }
        sentences.addAll(advice.sentences());
        return sentences;
    }

    /** Returns the waiting per access of the imagined twins, which needs no control group. */
    private static String waitingWithout(Benefit.Group group) {
        return perAccess(group, group.waitedMillis() + group.savedByMovesMillis() + group.savedByCopiesMillis());
    }

    private static String outcome(double savedMillis, long bytes) {
        return (savedMillis < 0 ? "added " : "saved ") + seconds(Math.abs(savedMillis)) + " of waiting, and sent "
                + Words.bytes(bytes) + " between regions.";
    }

    private static String describe(Benefit.Group group) {
        return remoteShare(group) + " of " + Words.count(group.accesses(), "access")
                + " came from another region, and clients waited " + perAccess(group, group.waitedMillis())
                + " per access.";
    }

    /** Returns a table for people. It has a column for the control group only if the ledger has stays of one. */
    public String table(Advice advice) {
        List<Account> accounts = group(Account.CONTROL).items() > 0
                ? List.of(Account.values())
                : List.of(Account.TREATED, Account.IMPOSED);
        List<Benefit.Group> groups = accounts.stream().map(this::group).toList();
        StringBuilder text =
                new StringBuilder(line("", accounts.stream().map(Account::label).toList()));
        BiConsumer<String, Function<Benefit.Group, Object>> row =
                (name, cell) -> text.append(line(name, groups.stream().map(cell).toList()));
        row.accept("items", Benefit.Group::items);
        row.accept("accesses", Benefit.Group::accesses);
        row.accept("from another region", LedgerTotals::remoteShare);
        row.accept("waiting per access", group -> perAccess(group, group.waitedMillis()));
        row.accept("... without moves and copies", LedgerTotals::waitingWithout);
        row.accept("waiting saved by moves", group -> seconds(group.savedByMovesMillis()));
        row.accept("waiting saved by copies", group -> seconds(group.savedByCopiesMillis()));
        row.accept("sent by moves", group -> Words.bytes(group.movedBytes()));
        text.append(line(
                "sent for copies",
                accounts.stream()
                        .map(account -> account == Account.TREATED ? Words.bytes(copiedBytes) : "-")
                        .toList()));
        text.append("\nBy the planner's prices, which charge for each move and compare it with the home before:\n");
        row.accept("latency cost per access", group -> perAccess(group, group.costMillis()));
        row.accept("... with perfect foresight", group -> perAccess(group, group.leastMillis()));
        row.accept("moves", Benefit.Group::moves);
        row.accept("... reversed before paying off", Benefit.Group::returned);
        row.accept("saving, predicted", group -> seconds(group.predictedMillis()));
        row.accept("saving, actual", group -> seconds(group.savedMillis()));
        return text.append(calibration.chart()).append(linesOf(advice)).toString();
    }

    private static String linesOf(Advice advice) {
        StringBuilder text = new StringBuilder();
        Benefit.AdviceSum counted = advice.counted();
        if (counted.moves() > 0) {
            text.append("Advised, not carried out: " + Words.count(counted.moves(), "move")
                    + " with a predicted saving of " + seconds(counted.savingMillis()) + "\n");
        }
        advice.caveats().forEach(sentence -> text.append(sentence).append('\n'));
        return text.toString();
    }

    /** Returns the same for programs, in the units of the ledger's entries. */
    public String json(Advice advice) {
        ObjectNode all = JsonNodeFactory.instance.objectNode();
        for (Account account : Account.values()) {
            all.set(account.label(), OperationsJson.tree(group(account)));
        }
        calibration.writeTo(all.putArray("calibration"));
        all.set("assumedAdvice", OperationsJson.tree(advice.assumed()));
        all.set("uncheckedAdvice", OperationsJson.tree(advice.unchecked()));
        return all.put("advisedMoves", advice.counted().moves())
                .put("advisedSavingMillis", advice.counted().savingMillis())
                .put("copiedBytes", copiedBytes)
                .toPrettyString();
    }

    private static String remoteShare(Benefit.Group group) {
        return group.accesses() == 0 ? "-" : Words.decimal(100.0 * group.remoteAccesses() / group.accesses()) + " %";
    }

    private static String perAccess(Benefit.Group group, double millis) {
        return group.accesses() == 0 ? "-" : String.format(Locale.ROOT, "%.1f ms", millis / group.accesses());
    }

    public static String seconds(double millis) {
        return Words.decimal(millis / MILLIS_PER_SECOND) + " s";
    }

    private static String line(String name, List<?> cells) {
        StringBuilder line = new StringBuilder(String.format(Locale.ROOT, "%-34s", name));
        cells.forEach(cell -> line.append(String.format(Locale.ROOT, "%14s", cell)));
        return line.append('\n').toString();
    }
}
