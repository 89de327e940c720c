package carousel.service.sam.internal.disk;

import static org.junit.jupiter.api.Assertions.assertEquals;

import carousel.service.sam.internal.disk.DiskProbe.State;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ProbeResponseTest {
    @ParameterizedTest
    @CsvSource({
        "0 49 1000 4096 90 100, FULL",
        "0 500 1000 4096 0 100, FULL",
        "0 1000000 1000000000 4096 0 0, READABLE",
        "6 2048 1024 /dev/sda 4096 4096 /dev/sdb, READABLE",
        "6 2048 1024 /dev/sda 0 4096 [unknown], INCOMPLETE_VOLUME",
        "6 1024 2048 /dev/sda, TOO_SMALL",
        "6, INCOMPLETE_VOLUME",
        "137, UNKNOWN",
        "readable, UNKNOWN"
    })
    void statusDecides(String line, State expected) {
        assertEquals(expected, ProbeResponse.parse(line).reading(true).state());
    }

    @Test
    void mappingThatLvmDoesNotKnowIsOnlyAbsent() {
        assertEquals(State.ABSENT, ProbeResponse.parse("6 ").reading(false).state());
    }
}
