package carousel.api.internal;

import static org.junit.jupiter.api.Assertions.assertSame;

import org.junit.jupiter.api.Test;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

class SubsystemLogTest {
    @Test
    void daemonGetsTheUnchangedLogger() {
        Logger plain = LoggerFactory.getLogger("TOTEM");

        assertSame(plain, SubsystemLog.of("TOTEM"));
        assertSame(plain, SubsystemLog.ofProblems("TOTEM"));
        assertSame(plain, SubsystemLog.ofRoutine("TOTEM"));
    }
}
