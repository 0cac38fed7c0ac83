package io.foreshard.core.policy;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.foreshard.core.policy.PolicyVersion.Position;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class PolicyVersionsTest {

    private static final String NAME = "germany";

    private static PublishedPolicies byProgram(@Nullable String content, long offset, long timeMillis) {
        PublishedPolicies topic = new PublishedPolicies();
        topic.add(NAME, content, new Position(offset, timeMillis));
        return topic;
    }

    private static PolicyVersions set(PolicyVersions before, @Nullable String content, long timeMillis) {
        return before.with(List.of(before.change(NAME, content, Instant.ofEpochMilli(timeMillis))));
    }

    private static PolicyVersion version(PolicyVersions versions) {
        return Objects.requireNonNull(versions.byName().get(NAME));
    }

    private static String content(PolicyVersions versions) {
        return version(versions).content().orElse("removed");
    }

    @Test
    void an_empty_server_lifts_nothing_and_gets_everything() {
        PolicyVersions known = set(PolicyVersions.NONE, "eu", 100);
        assertEquals(known, known.with(PolicyVersions.NONE).importing(new PublishedPolicies()));
        assertEquals(List.of(version(known)), new PublishedPolicies().lacking(known));
        assertEquals(List.of(version(known)), known.newerThan(PolicyVersions.NONE));
    }

    @Test
    void a_record_of_a_program_counts_once_whatever_its_clock_shows() {
        for (long time : List.of(1L, 9_000L)) {
            PublishedPolicies topic = byProgram("us", 3, time);
            PolicyVersions imported = set(PolicyVersions.NONE, "eu", 100).importing(topic);
            assertEquals("us", content(imported));
            assertEquals(imported, imported.importing(topic));
            assertEquals(List.of(), topic.lacking(imported));
            assertEquals("removed", content(imported.importing(byProgram(null, 4, 0))));

            PolicyVersions replaced = set(imported, "asia", 200);
            topic.add(version(replaced));
            assertEquals("asia", content(replaced.importing(topic)));
            assertEquals(replaced, PolicyVersions.NONE.importing(topic), "the topic alone is enough");
        }
    }

    @Test
    void a_record_in_a_new_topic_counts_and_one_from_a_backup_does_not() {
        PolicyVersions known = PolicyVersions.NONE.importing(byProgram("eu", 7, 100));
        assertEquals("us", content(known.importing(byProgram("us", 0, 200))));
        assertEquals("eu", content(known.importing(byProgram("us", 0, 50))));
    }

    @Test
    void a_late_copy_does_not_hide_the_record_of_a_program() {
        PolicyVersions old = set(PolicyVersions.NONE, "eu", 100);
        PublishedPolicies topic = byProgram("us", 0, 200);
        topic.add(version(old));
        PolicyVersions known = old.importing(topic);
        assertEquals("us", content(known));
        assertEquals(List.of(version(known)), topic.lacking(known));
    }

    @Test
    void concurrent_changes_have_the_same_winner_everywhere() {
        PolicyVersions one = set(PolicyVersions.NONE, "eu", 100);
        PolicyVersions other = set(PolicyVersions.NONE, null, 100);
        assertEquals(one.with(other), other.with(one));
    }
}
