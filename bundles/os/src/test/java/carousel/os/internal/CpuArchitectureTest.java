package carousel.os.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

/** The expected values come from the headers of glibc 2.36 and Linux 6.1. */
class CpuArchitectureTest {
    @Test
    void usesArmValueOfNoFollow() {
        assertEquals(0400000, CpuArchitecture.noFollow("amd64"));
        assertEquals(0100000, CpuArchitecture.noFollow("aarch64"));
    }

    @Test
    void rejectsArchitecturesWithOtherConstants() {
        assertTrue(CpuArchitecture.isSupported("aarch64"));
        assertTrue(CpuArchitecture.isSupported(CpuArchitecture.name()));
        assertFalse(CpuArchitecture.isSupported("mips64el"));
        assertFalse(CpuArchitecture.isSupported("ppc64le"));
    }
}
