package io.foreshard.partitions.tables;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;

class InstallationStepsTest {

    /** Two releases with different functions under one revision would replace each other's. */
    @Test
    void changedFunctionsHaveANewRevision() {
        assertEquals(
                "6 1e84736f366cf5d8",
                InstallationSteps.SQL.revision() + " " + InstallationSteps.SQL.checksum(),
                "raise InstallationSteps.REVISION, and then record both here");
    }

    @Test
    void aStepThatDatabasesHaveTakenStaysAsItIs() {
        assertEquals(-733960642, InstallationSteps.SQL.steps().get(0).hashCode(), "put the change into a new step");
        assertEquals(166701035, InstallationSteps.SQL.steps().get(1).hashCode(), "put the change into a new step");
        assertEquals(-419926482, InstallationSteps.SQL.steps().get(2).hashCode(), "put the change into a new step");
        assertEquals(-1407419365, InstallationSteps.SQL.steps().get(3).hashCode(), "put the change into a new step");
        assertEquals(-1241460559, InstallationSteps.SQL.steps().get(4).hashCode(), "put the change into a new step");
        assertEquals(953199972, InstallationSteps.SQL.steps().get(5).hashCode(), "put the change into a new step");
    }
}
