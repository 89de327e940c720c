package carousel.logging;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;

/** Keeps the newest log lines in memory, for the shell and the console. Thread-safe. */
public final class RecentLines implements LogSink {
    static final int MAX_LINES = 1000;
    static final int MAX_CHARACTERS = 500_000;
    static final int MAX_LINE_CHARACTERS = 8000;

    /**
     * A stored line. It has the stack trace as text, because an exception would keep its bundle's classes loaded.
     *
     * @param sequence the number of the line, counted from 1
     */
    public record Numbered(long sequence, LogLine line) {}

    private final Deque<Numbered> lines = new ArrayDeque<>();
    private long lastSequence;
    private int characters;

    RecentLines() {}

    @Override
    public String name() {
        return "memory";
    }

    @Override
    public void write(LogLine line) {
        String text = line.text();
        if (line.failure() != null) {
            StringWriter withStack = new StringWriter().append(text).append('\n');
            line.failure().printStackTrace(new PrintWriter(withStack));
            text = withStack.toString().stripTrailing();
        }
        text = text.substring(0, Math.min(text.length(), MAX_LINE_CHARACTERS));
        add(new LogLine(line.epochMillis(), line.priority(), line.subsystem(), text, null, null));
    }

    private synchronized void add(LogLine line) {
        lines.addLast(new Numbered(++lastSequence, line));
        characters += line.text().length();
        while (lines.size() > MAX_LINES || characters > MAX_CHARACTERS) {
            characters -= lines.removeFirst().line().text().length();
        }
    }

    /** Returns at most {@code maxLines} of the newest lines after a sequence number, oldest first. */
    public synchronized List<Numbered> after(long sequence, int maxLines) {
        long count = Math.min(lastSequence - Math.max(0, sequence), Math.min(maxLines, lines.size()));
        return count <= 0
                ? List.of()
                : lines.stream().skip(lines.size() - count).toList();
    }
}
