package io.foreshard.partitions.tables;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;

class InstallationStepsTest {

    /** Two releases with different functions under one revision would replace each other's. */
    @Test
    void changedFunctionsHaveANewRevision() {
        assertEquals(
                "14 54364a866284bfa4",
                InstallationSteps.SQL.revision() + " " + InstallationSteps.SQL.checksum(),
                "raise InstallationSteps.REVISION, and then record both here");
    }

    @Test
    void aStepThatDatabasesHaveTakenStaysAsItIs() {
        assertEquals(-733960642, Scripts.resource("step-1.sql").hashCode(), "put the change into a new step");
        assertEquals(166701035, Scripts.resource("step-2.sql").hashCode(), "put the change into a new step");
        assertEquals(-419926482, Scripts.resource("step-3.sql").hashCode(), "put the change into a new step");
        assertEquals(-1407419365, Scripts.resource("step-4.sql").hashCode(), "put the change into a new step");
        assertEquals(-1241460559, Scripts.resource("step-5.sql").hashCode(), "put the change into a new step");
        assertEquals(958438376, Scripts.resource("step-6.sql").hashCode(), "put the change into a new step");
        assertEquals(662561960, Scripts.resource("step-7.sql").hashCode(), "put the change into a new step");
        assertEquals(945492327, Scripts.resource("step-8.sql").hashCode(), "put the change into a new step");
    }
}
