package carousel.launcher.demo;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.StringReader;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class DemoKeysTest {
    @Test
    void ctrlCInterruptsAndIsNotQueued() throws Exception {
        CountDownLatch interrupted = new CountDownLatch(1);
        DemoKeys keys = new DemoKeys(new StringReader("k \u001b\n\u0003c"), false, interrupted::countDown);
        assertTrue(interrupted.await(10, TimeUnit.SECONDS));
        assertEquals('k', keys.next(0));
        assertNull(keys.next(0));
    }

    @Test
    void stopsWhenTerminalClosesButNotAtEndOfPipe() throws Exception {
        CountDownLatch terminalEnded = new CountDownLatch(1);
        CountDownLatch pipeEnded = new CountDownLatch(1);
        new DemoKeys(new StringReader(""), false, pipeEnded::countDown);
        DemoKeys keys = new DemoKeys(new StringReader("k"), true, terminalEnded::countDown);
        assertTrue(terminalEnded.await(10, TimeUnit.SECONDS));
        assertEquals('k', keys.next(0));
        assertEquals(1, pipeEnded.getCount());
    }

    /** Ctrl-C may come when the nodes are ready and the terminal is about to be taken. */
    @Test
    void doesNotReopenRestoredTerminal() {
        DemoTerminal terminal = new DemoTerminal();
        terminal.restore();
        assertFalse(terminal.open());
    }
}
