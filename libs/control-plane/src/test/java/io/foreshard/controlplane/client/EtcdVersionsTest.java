package io.foreshard.controlplane.client;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class EtcdVersionsTest {

    @ParameterizedTest
    @CsvSource({
        "3.3.99, true",
        "3.4.41, true",
        "3.4.42, true",
        "3.4.45, true",
        "3.5.9, true",
        "3.5.28, false",
        "3.6.0-rc.1, true",
        "3.6.14, false",
        "3.7.0, false",
        "main, true"
    })
    void versionsBeforeTheCorrectionsAreNamed(String version, boolean warns) {
        assertEquals(warns, EtcdVersions.warning(version).isPresent());
    }
}
