package carousel.service.sam.internal.application;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import carousel.api.CorosyncException;
import carousel.api.CorosyncStatus;
import carousel.api.sam.Application;
import carousel.sam.protocol.Frame;
import carousel.sam.protocol.Frame.Kind;
import carousel.service.sam.internal.application.FakeMachine.FakeChild;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The applications of this supervisor can store 1,000 bytes together. */
class StoredDataLimitTest {
    /** The fields of WELCOME that precede the data. */
    private static final int WELCOME_BYTES = Long.BYTES + 2;

    private final FakeMachine machine = new FakeMachine();
    private final Supervisor supervisor =
            new Supervisor(machine.context(), (mainClass, classPath, options) -> List.of(mainClass), 8000);

    private void add(String name) {
        supervisor.add(Application.of(name, List.of("program")));
        machine.loop.run();
    }

    private Kind store(String name, int bytes) throws IOException {
        FakeChild child = new FakeChild();
        supervisor.connected(name, 1, child).received(child, Frame.of(Kind.STORE, new byte[bytes]));
        return child.kinds().getLast();
    }

    private int storedBytes(String name) throws IOException {
        FakeChild child = new FakeChild();
        supervisor.connected(name, 1, child);
        return child.received.getLast().content().remaining() - WELCOME_BYTES;
    }

    @Test
    void rejectsDataBeyondTheTotalAndKeepsTheEarlierData() throws IOException {
        add("a");
        add("b");
        assertEquals(Kind.DONE, store("a", 600));
        assertEquals(Kind.DONE, store("b", 400));

        assertEquals(Kind.NOT_STORED, store("b", 401));
        assertEquals(400, storedBytes("b"));

        assertEquals(Kind.DONE, store("a", 599));
        assertEquals(Kind.DONE, store("b", 401));
    }

    @Test
    void rejectsMoreThanAThousandApplications() {
        for (int number = 0; number < 1000; number++) {
            add("a" + number);
        }

        assertEquals(
                CorosyncStatus.TOO_BIG,
                assertThrows(CorosyncException.class, () -> add("further")).status());
        assertEquals(1000, supervisor.status().size());
    }
}
