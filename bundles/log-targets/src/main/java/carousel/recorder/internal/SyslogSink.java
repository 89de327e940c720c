package carousel.recorder.internal;

import carousel.api.internal.os.LocalDatagrams;
import carousel.api.internal.os.LocalDatagrams.LocalDatagramSocket;
import carousel.logging.LineFormat;
import carousel.logging.LogLine;
import carousel.logging.LogPriority;
import carousel.logging.LogSink;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.Arrays;
import java.util.Locale;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Sends lines to the local syslog in the format of {@code syslog(3)}: {@code <29>Nov 26 20:28:07 corosync[59]:   [MAIN
 * ] text}. The syslog daemon may start later than the node and may be restarted.
 */
final class SyslogSink implements LogSink, AutoCloseable {
    private static final DateTimeFormatter TIME =
            DateTimeFormatter.ofPattern("MMM ppd HH:mm:ss", Locale.ENGLISH).withZone(ZoneId.systemDefault());

    /** Longer messages are truncated to this size, because syslog daemons accept at most 8 KiB. */
    private static final int MAX_BYTES = 8000;

    private static final int FACILITY_SHIFT = 3;

    private final String address;
    private final Supplier<@Nullable LocalDatagrams> datagrams;
    private final int facility;
    private final LineFormat format;
    private @Nullable LocalDatagramSocket socket;

    /**
     * @param address the syslog socket, usually {@code /dev/log}
     * @param datagrams supplies the socket service; called for every connection attempt
     * @param facility the facility number in syslog(3), 0 to 23
     */
    SyslogSink(String address, Supplier<@Nullable LocalDatagrams> datagrams, int facility, LineFormat format) {
        this.address = address;
        this.datagrams = datagrams;
        this.facility = facility;
        this.format = format;
    }

    @Override
    public String name() {
        return "syslog (" + address + ")";
    }

    /** Sends a line. If the existing connection fails, reconnects once, because the daemon may have been restarted. */
    @Override
    public void write(LogLine line) throws IOException {
        byte[] datagram = datagram(line);
        if (socket != null) {
            try {
                socket.send(datagram);
                return;
            } catch (IOException e) {
                close();
            }
        }
        socket = connect();
        socket.send(datagram);
    }

    private LocalDatagramSocket connect() throws IOException {
        LocalDatagrams system = datagrams.get();
        if (system == null) {
            throw new IOException("the bundle carousel.native is not installed or not active");
        }
        return system.connect(address);
    }

    private byte[] datagram(LogLine line) {
        StringBuilder text = new StringBuilder();
        text.append('<')
                .append(facility << FACILITY_SHIFT | severity(line.priority()))
                .append('>');
        TIME.formatTo(Instant.ofEpochMilli(line.epochMillis()), text);
        text.append(" corosync[").append(ProcessHandle.current().pid()).append("]:   ");
        format.appendMessage(text, line);
        if (line.failure() != null) {
            text.append(": ").append(line.failure());
        }
        byte[] bytes = text.toString().getBytes(StandardCharsets.UTF_8);
        return bytes.length <= MAX_BYTES ? bytes : Arrays.copyOf(bytes, MAX_BYTES);
    }

    /**
     * Maps a priority to a syslog severity. DEBUG and TRACE are raised by one level, because typical syslog filters
     * discard debug messages (logging reference 2).
     */
    private static int severity(LogPriority priority) {
        return switch (priority) {
            case DEBUG -> LogPriority.INFO.severity();
            case TRACE -> LogPriority.DEBUG.severity();
            default -> priority.severity();
        };
    }

    @Override
    public void close() {
        if (socket != null) {
            socket.close();
            socket = null;
        }
    }
}
