package io.foreshard.partitions.tables;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;

class ScriptsTest {

    /** Two releases with different functions under one revision would replace each other's. */
    @Test
    void changedFunctionsHaveANewRevision() {
        assertEquals(
                "5 73f205d2582a1c2a",
                Scripts.SQL.revision() + " " + Scripts.SQL.checksum(),
                "raise Scripts.REVISION, and then record both here");
    }

    @Test
    void aStepThatDatabasesHaveTakenStaysAsItIs() {
        assertEquals(-733960642, Scripts.SQL.steps().get(0).hashCode(), "put the change into a new step");
        assertEquals(166701035, Scripts.SQL.steps().get(1).hashCode(), "put the change into a new step");
        assertEquals(-419926482, Scripts.SQL.steps().get(2).hashCode(), "put the change into a new step");
        assertEquals(-1407419365, Scripts.SQL.steps().get(3).hashCode(), "put the change into a new step");
    }
}
