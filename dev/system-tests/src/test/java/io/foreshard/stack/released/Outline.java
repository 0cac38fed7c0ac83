package io.foreshard.stack.released;

import java.util.ArrayList;
import java.util.List;

/** A line with the lines that are indented below it, by four spaces per level. Steps, transcripts and accepted differences all have this form. */
record Outline(String text, List<Outline> children) {

    private static final int INDENT = 4;

    /** Leaves out empty lines and those that begin with {@code #}. */
    static List<Outline> parse(String file, int levels) {
        List<Outline> top = new ArrayList<>();
        for (String line : file.lines().toList()) {
            String text = line.strip();
            if (text.isEmpty() || text.startsWith("#")) {
                continue;
            }
            int spaces = line.indexOf(text);
            List<Outline> siblings = top;
            for (int level = 0; level * INDENT < spaces; level++) {
                if (siblings.isEmpty() || spaces % INDENT != 0 || level + 1 == levels) {
                    throw new IllegalArgumentException("this line is indented wrongly: " + text);
                }
                siblings = siblings.get(siblings.size() - 1).children();
            }
            siblings.add(new Outline(text, new ArrayList<>()));
        }
        return top;
    }
}
