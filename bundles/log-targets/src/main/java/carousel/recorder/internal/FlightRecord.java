package carousel.recorder.internal;

import carousel.logging.LogLine;
import carousel.logging.LogPriority;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Encodes a log line as chunks of libqb's ring buffer (logging reference 7). A chunk holds its length, a magic number,
 * the source line, the subsystem tag, the priority, the function, the time and the message. A message is a format
 * string followed by its arguments; here the format is always {@code %s}.
 */
final class FlightRecord {
    /**
     * The maximum text length of one record. Tools that read the blackbox allow 512 bytes for the text, the format
     * string and the terminator together.
     */
    static final int MAX_TEXT_BYTES = 500;

    private static final int MAX_FUNCTION_BYTES = 60;

    /** The maximum size of an encoded record. */
    static final int MAX_BYTES = 640;

    private static final int MAGIC = 0xA1A1A1A1;
    private static final int WORD_BYTES = 4;
    private static final int CHUNK_HEADER_BYTES = 8;
    private static final byte[] FORMAT = {'%', 's', 0};
    private static final int MILLIS_PER_SECOND = 1000;
    private static final int NANOS_PER_MILLI = 1_000_000;

    /** The numeric tag that Corosync records for each log subsystem. Other subsystems have the tag 0. */
    private static final Map<String, Integer> TAGS = Map.ofEntries(
            Map.entry("QUORUM", 1),
            Map.entry("SYNC", 2),
            Map.entry("CMAP", 4),
            Map.entry("CPG", 5),
            Map.entry("VOTEQ", 7),
            Map.entry("MAIN", 8),
            Map.entry("SERV", 12),
            Map.entry("MON", 13),
            Map.entry("WD", 14),
            Map.entry("TOTEM", 15),
            Map.entry("KNET", 16),
            Map.entry("QB", 1 << 31));

    /** Maximum number of stack frames recorded for an exception. */
    private static final int MAX_FRAMES = 40;

    private final ByteBuffer buffer = ByteBuffer.allocate(MAX_BYTES).order(ByteOrder.nativeOrder());

    /**
     * Encodes a log line as ring buffer chunks. A long message or a stack trace needs several. The chunks share one
     * buffer, so consume each before requesting the next.
     */
    Iterable<ByteBuffer> encode(LogLine line) {
        List<byte[]> texts = texts(line);
        return () -> texts.stream().map(text -> encode(line, text)).iterator();
    }

    private static List<byte[]> texts(LogLine line) {
        List<byte[]> texts = new ArrayList<>(1);
        Throwable failure = line.failure();
        addText(texts, failure == null ? line.text() : line.text() + ": " + failure);
        if (failure != null) {
            addFrames(texts, failure);
        }
        return texts;
    }

    @SuppressWarnings("ReferenceEquality") // compares instances
    private static void addFrames(List<byte[]> texts, Throwable failure) {
        for (Throwable cause = failure; cause != null && texts.size() < MAX_FRAMES; cause = cause.getCause()) {
            if (cause != failure) {
                addText(texts, "Caused by: " + cause);
            }
            for (StackTraceElement frame : cause.getStackTrace()) {
                if (texts.size() < MAX_FRAMES) {
                    addText(texts, "    at " + frame);
                }
            }
        }
    }

    private static void addText(List<byte[]> texts, String text) {
        byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
        for (int i = 0; i < bytes.length; i++) {
            if (bytes[i] >= 0 && bytes[i] < ' ') {
                bytes[i] = ' '; // a record is a single line, and a NUL would terminate it
            }
        }
        int from = 0;
        while (bytes.length - from > MAX_TEXT_BYTES) {
            int to = from + MAX_TEXT_BYTES;
            while (isInsideCharacter(bytes[to])) {
                to--;
            }
            texts.add(Arrays.copyOfRange(bytes, from, to));
            from = to;
        }
        texts.add(from == 0 ? bytes : Arrays.copyOfRange(bytes, from, bytes.length));
    }

    private static boolean isInsideCharacter(byte utf8) {
        return (utf8 & 0xC0) == 0x80;
    }

    private ByteBuffer encode(LogLine line, byte[] text) {
        StackTraceElement caller = line.caller();
        buffer.clear().position(CHUNK_HEADER_BYTES);
        buffer.putInt(caller == null ? 0 : Math.max(0, caller.getLineNumber()));
        buffer.putInt(TAGS.getOrDefault(line.subsystem(), 0));
        buffer.put((byte) priority(line.priority()));
        putFunction(line.subsystem(), caller);
        buffer.putLong(Math.floorDiv(line.epochMillis(), MILLIS_PER_SECOND));
        buffer.putLong((long) Math.floorMod(line.epochMillis(), MILLIS_PER_SECOND) * NANOS_PER_MILLI);
        buffer.putInt(FORMAT.length + text.length + 1);
        buffer.put(FORMAT).put(text).put((byte) 0);
        buffer.putInt(0, buffer.position() - CHUNK_HEADER_BYTES);
        buffer.putInt(WORD_BYTES, MAGIC);
        while (buffer.position() % WORD_BYTES != 0) {
            buffer.put((byte) 0);
        }
        return buffer.flip();
    }

    /**
     * Writes the record's function name, which qb-blackbox prints before the message. If the calling method is unknown,
     * writes the log subsystem instead.
     */
    private void putFunction(String subsystem, @Nullable StackTraceElement caller) {
        byte[] name = (caller == null ? subsystem : caller.getMethodName()).getBytes(StandardCharsets.UTF_8);
        int length = Math.min(name.length, MAX_FUNCTION_BYTES);
        buffer.putInt(length + 1);
        buffer.put(name, 0, length).put((byte) 0);
    }

    private static int priority(LogPriority priority) {
        return priority == LogPriority.TRACE ? LogPriority.DEBUG.severity() + 1 : priority.severity();
    }
}
