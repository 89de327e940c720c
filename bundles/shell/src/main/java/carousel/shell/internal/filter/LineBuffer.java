package carousel.shell.internal.filter;

import carousel.shell.internal.command.Invocation;
import carousel.text.command.CommandFailure;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;

/** The lines that a filter holds back. It fails before they can exhaust the node's heap. */
final class LineBuffer {
    static final int MAX_LINES = 100_000;
    static final int MAX_CHARACTERS = 4_000_000;

    private final long keptLines;
    private final Deque<String> lines = new ArrayDeque<>();
    private int characters;

    /** Creates a buffer that keeps this number of the newest lines. */
    LineBuffer(long keptLines) {
        this.keptLines = keptLines;
    }

    /** Reads the whole input of a command whose only operand is a file, and returns its last lines. */
    static List<String> read(Invocation call, long keptLines) throws CommandFailure, InterruptedException, IOException {
        LineBuffer buffer = new LineBuffer(keptLines);
        try (LineInput input = LineInput.open(call, 0)) {
            for (String line = input.next(); line != null; line = input.next()) {
                buffer.add(line);
            }
        }
        return buffer.drain();
    }

    void add(String line) throws CommandFailure {
        lines.addLast(line);
        characters += line.length();
        if (lines.size() > keptLines) {
            characters -= lines.removeFirst().length();
        }
        if (lines.size() > MAX_LINES || characters > MAX_CHARACTERS) {
            throw new CommandFailure("The input is too large: the node holds at most " + MAX_LINES + " lines and "
                    + MAX_CHARACTERS + " characters. Use the system's tools instead.");
        }
    }

    /** Removes and returns all lines. */
    List<String> drain() {
        List<String> all = new ArrayList<>(lines);
        lines.clear();
        characters = 0;
        return all;
    }
}
