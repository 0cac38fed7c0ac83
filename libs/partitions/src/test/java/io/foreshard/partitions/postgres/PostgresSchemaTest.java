package io.foreshard.partitions.postgres;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;

class PostgresSchemaTest {

    /** Two releases with different functions under one revision would replace each other's. */
    @Test
    void changedFunctionsHaveANewRevision() {
        assertEquals(
                "11 40b138349df232a8",
                PostgresSchema.SQL.revision() + " " + PostgresSchema.SQL.checksum(),
                "raise PostgresSchema.REVISION, and then record both here");
    }

    @Test
    void aStepThatDatabasesHaveTakenStaysAsItIs() {
        assertEquals(893218940, PostgresSchema.SQL.steps().get(0).hashCode(), "put the change into a new step");
        assertEquals(1629133770, PostgresSchema.SQL.steps().get(1).hashCode(), "put the change into a new step");
        assertEquals(-1139528107, PostgresSchema.SQL.steps().get(2).hashCode(), "put the change into a new step");
    }
}
