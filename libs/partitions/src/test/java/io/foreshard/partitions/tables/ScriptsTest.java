package io.foreshard.partitions.tables;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;

class ScriptsTest {

    /** Two releases with different functions under one revision would replace each other's. */
    @Test
    void changedFunctionsHaveANewRevision() {
        assertEquals(
                "3 1d30db5aa86dd85d",
                Scripts.SQL.revision() + " " + Scripts.SQL.checksum(),
                "raise Scripts.REVISION, and then record both here");
    }

    @Test
    void aStepThatDatabasesHaveTakenStaysAsItIs() {
        assertEquals(-733960642, Scripts.SQL.steps().get(0).hashCode(), "put the change into a new step");
    }
}
