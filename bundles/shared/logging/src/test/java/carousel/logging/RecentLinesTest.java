package carousel.logging;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class RecentLinesTest {
    private final RecentLines recent = new RecentLines();

    private void write(String text) {
        recent.write(new LogLine(0, LogPriority.INFO, "MAIN", text, null, null));
    }

    private List<String> texts(long after, int max) {
        return recent.after(after, max).stream()
                .map(entry -> entry.line().text())
                .toList();
    }

    @Test
    void returnsTheNewestLinesAfterASequenceNumber() {
        IntStream.rangeClosed(1, 1500).forEach(number -> write("line " + number));
        assertEquals(List.of("line 1499", "line 1500"), texts(0, 2));
        assertEquals(List.of("line 1500"), texts(1499, 10));
        assertEquals(List.of(), texts(1500, 10));
        assertEquals("line 501", texts(0, Integer.MAX_VALUE).get(0));
    }

    @Test
    void limitsTheMemoryOfLongLines() {
        IntStream.range(0, 200).forEach(number -> write("x".repeat(20_000)));
        assertEquals(
                RecentLines.MAX_CHARACTERS / RecentLines.MAX_LINE_CHARACTERS,
                texts(0, 1000).size());
    }

    @Test
    void keepsAStackTraceAsText() {
        recent.write(new LogLine(0, LogPriority.ERROR, "MAIN", "failed", new IOException("full"), null));
        assertTrue(texts(0, 1).get(0).startsWith("failed\njava.io.IOException: full\n\tat "));
        assertNull(recent.after(0, 1).get(0).line().failure());
    }
}
