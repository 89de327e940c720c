package carousel.engine.internal.process;

import static org.junit.jupiter.api.Assertions.assertEquals;

import carousel.api.config.SystemConfiguration;
import carousel.api.config.SystemConfiguration.IpcType;
import carousel.api.config.SystemConfiguration.MoveToRootCgroup;
import carousel.api.internal.os.ProcessControl;
import carousel.api.internal.os.SystemCallException;
import carousel.itest.doubles.DirectLoop;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Checks the system calls and their order (corosync.conf(5), section system). */
class RealTimeSetupTest {
    private static SystemCallException notPermitted() {
        return new SystemCallException("Operation not permitted", 1);
    }

    private final List<String> calls = new ArrayList<>();
    private final DirectLoop loop = new DirectLoop();

    /** How often real-time scheduling is refused. */
    private int rejections;

    private int processors = 2;

    /** Records its calls. */
    private final class FakeProcess implements ProcessControl {
        @Override
        public void lockMemory() throws IOException {
            calls.add("lock");
            throw new MemoryLimitException(notPermitted());
        }

        @Override
        public int scheduleInRealTime() throws SchedulingRefusedException {
            calls.add("real time");
            if (rejections-- > 0) {
                throw new SchedulingRefusedException(99, notPermitted());
            }
            return 99;
        }

        @Override
        public void setNice(int nice) throws IOException {
            calls.add("nice " + nice);
            throw notPermitted();
        }

        @Override
        public boolean moveToRootCgroup() {
            calls.add("root");
            return true;
        }
    }

    private void apply(boolean roundRobin, int priority, MoveToRootCgroup move) {
        new RealTimeSetup(new FakeProcess(), loop, processors)
                .apply(new SystemConfiguration(IpcType.NATIVE, roundRobin, priority, move, false));
    }

    @Test
    void requestsRealTimeByDefault() {
        apply(true, SystemConfiguration.MAX_PRIORITY, MoveToRootCgroup.AUTO);
        assertEquals(List.of("real time", "lock"), calls);
    }

    @Test
    void avoidsRealTimeOnSingleCpu() {
        processors = 1;
        apply(true, 5, MoveToRootCgroup.AUTO);
        assertEquals(List.of("nice -20", "lock"), calls);
    }

    @Test
    void movesToRootCgroupWhenDenied() {
        rejections = 1;
        apply(true, SystemConfiguration.MAX_PRIORITY, MoveToRootCgroup.AUTO);
        assertEquals(List.of("real time", "root", "real time", "lock"), calls);
    }

    @Test
    void fallsBackToLowestNiceValue() {
        rejections = 2;
        apply(true, 5, MoveToRootCgroup.AUTO);
        assertEquals(List.of("real time", "root", "real time", "nice -20", "lock"), calls);
    }

    @Test
    void movesToRootCgroupFirstWhenConfigured() {
        rejections = 1;
        apply(true, 5, MoveToRootCgroup.YES);
        assertEquals(List.of("root", "real time", "nice -20", "lock"), calls);
    }

    @Test
    void staysInCgroupWhenConfigured() {
        rejections = 1;
        apply(true, 5, MoveToRootCgroup.NO);
        assertEquals(List.of("real time", "nice -20", "lock"), calls);
    }

    @Test
    void priorityIsANiceValueWithoutRealTime() {
        apply(false, SystemConfiguration.MAX_PRIORITY, MoveToRootCgroup.NO);
        apply(false, SystemConfiguration.MIN_PRIORITY, MoveToRootCgroup.NO);
        apply(false, -5, MoveToRootCgroup.AUTO);
        assertEquals(List.of("nice -20", "lock", "nice 19", "lock", "nice -5", "lock"), calls);
    }
}
