package io.foreshard.operations.ledger;

import com.fasterxml.jackson.databind.node.ArrayNode;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;

/**
 * Accesses that forecasts expected from the regions to which items were moved, beside those that came: in ten groups of as many stays, from the lowest
 * forecast to the highest. Not thread-safe.
 */
final class Calibration {

    private static final int GROUPS = 10;
    private static final int WIDTH = 40;

    private final List<Group> stays = new ArrayList<>();

    /** Means of some stays. */
    private record Group(int stays, double forecast, double actual) {}

    void add(double forecast, long actual) {
        stays.add(new Group(1, forecast, actual));
    }

    private List<Group> groups() {
        List<Group> sorted = stays.stream()
                .sorted(Comparator.comparingDouble(Group::forecast))
                .toList();
        List<Group> groups = new ArrayList<>();
        for (int i = 0; i < GROUPS; i++) {
            List<Group> some = sorted.subList(i * sorted.size() / GROUPS, (i + 1) * sorted.size() / GROUPS);
            if (!some.isEmpty()) {
                double forecast = some.stream().mapToDouble(Group::forecast).sum();
                double actual = some.stream().mapToDouble(Group::actual).sum();
                groups.add(new Group(some.size(), forecast / some.size(), actual / some.size()));
            }
        }
        return groups;
    }

    /** A chart for people; empty without stays. */
    String chart() {
        List<Group> groups = groups();
        double most = groups.stream()
                .mapToDouble(group -> Math.max(group.forecast(), group.actual()))
                .max()
                .orElse(0);
        StringBuilder text = new StringBuilder();
        if (!groups.isEmpty()) {
            text.append("Accesses from the new region after a move, mean per stay (# actual, | forecast):\n")
                    .append(String.format(Locale.ROOT, "%10s%10s%n", "forecast", "actual"));
        }
        for (Group group : groups) {
            StringBuilder bar = new StringBuilder("#".repeat(columns(group.actual(), most)));
            int mark = columns(group.forecast(), most);
            bar.append(" ".repeat(Math.max(0, mark + 1 - bar.length()))).setCharAt(mark, '|');
            text.append(String.format(Locale.ROOT, "%10.1f%10.1f  %s%n", group.forecast(), group.actual(), bar));
        }
        return text.toString();
    }

    private static int columns(double accesses, double most) {
        return most == 0 ? 0 : (int) Math.round(WIDTH * accesses / most);
    }

    void writeTo(ArrayNode json) {
        groups().forEach(group -> json.addObject()
                .put("stays", group.stays())
                .put("forecastAccesses", group.forecast())
                .put("actualAccesses", group.actual()));
    }
}
