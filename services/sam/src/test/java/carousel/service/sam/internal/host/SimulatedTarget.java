package carousel.service.sam.internal.host;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** One disk of a SCSI target, with reservations of the type "Write Exclusive, registrants only". */
final class SimulatedTarget {
    static final int NOT_READY = 2;
    static final int ILLEGAL_REQUEST = 5;
    static final int UNIT_ATTENTION = 6;
    static final int INVALID_OPCODE = 9;
    static final int MISCOMPARE = 14;
    static final int CONFLICT = 24;
    static final int BUSY = 26;

    /** The exit status and the output of a program of sg3_utils. */
    record Response(int status, String output) {
        static final Response OK = new Response(0, "");
    }

    /** A write of the instance with this token, which the target has accepted but not completed. */
    record Write(String connection, long token) {}

    /** The keys, by connection (I_T nexus). */
    final Map<String, Long> keys = new TreeMap<>();

    final List<Write> pending = new ArrayList<>();
    boolean hasReservations = true;
    boolean enforces = true;
    boolean canAbort = true;
    boolean canPersist = true;

    /** The status for an invalid parameter, which is 19 from sg3_utils 1.48. */
    int invalidParameterStatus = ILLEGAL_REQUEST;

    /** The number of further commands that the target responds to with BUSY. */
    int busyCommands;

    /** Whether writes are accepted and aborted by server, as within one portal group of Linux's target. A connection's name begins with its server. */
    boolean isPerServer;

    private final Set<String> attention = new HashSet<>();
    private String holder = "";
    private boolean persists;
    private int generation;

    boolean accepts(String connection) {
        boolean isRegistered = isPerServer
                ? keys.keySet().stream().anyMatch(each -> each.charAt(0) == connection.charAt(0))
                : keys.containsKey(connection);
        return holder.isEmpty() || isRegistered || !enforces;
    }

    void restart() {
        pending.clear();
        attention.addAll(keys.keySet());
        if (!persists) {
            keys.clear();
            holder = "";
        }
    }

    void endSession(String connection) {
        pending.removeIf(write -> write.connection().equals(connection));
    }

    /** Executes sg_persist with these arguments, or else sg_raw. */
    Response execute(String connection, List<String> arguments) {
        if (busyCommands > 0) {
            busyCommands--;
            return new Response(BUSY, "Device busy");
        }
        if (attention.remove(connection)) {
            return new Response(UNIT_ATTENTION, "Unit attention");
        }
        if (!arguments.contains("--in") && !arguments.contains("--out")) {
            boolean hasData = arguments.stream().anyMatch(each -> each.startsWith("--send") || each.equals("compare"));
            return !hasData ? Response.OK : new Response(accepts(connection) ? MISCOMPARE : CONFLICT, "");
        }
        if (!hasReservations) {
            return new Response(INVALID_OPCODE, "Invalid opcode");
        }
        String header = "PR generation=0x" + Integer.toHexString(generation) + ", ";
        if (arguments.contains("--read-keys")) {
            return new Response(
                    0,
                    header
                            + keys.values().stream()
                                    .map(key -> "0x" + Long.toHexString(key))
                                    .collect(Collectors.joining(" ")));
        }
        if (arguments.contains("--read-reservation")) {
            return new Response(
                    0, header + (holder.isEmpty() ? "NO reservation" : "Key=0x" + Long.toHexString(key(holder))));
        }
        if (arguments.contains("--param-aptpl") && !canPersist) {
            return new Response(invalidParameterStatus, "Invalid field in parameter list");
        }
        if (arguments.contains("--preempt-abort") && !canAbort) {
            return new Response(ILLEGAL_REQUEST, "Illegal request");
        }
        if (arguments.contains("--reserve") && !keys.containsKey(connection)) {
            return new Response(NOT_READY, "Device not ready");
        }
        return status(change(connection, arguments));
    }

    private static Response status(boolean isAllowed) {
        return isAllowed ? Response.OK : new Response(CONFLICT, "Reservation conflict");
    }

    static long parameter(List<String> arguments, String name) {
        String prefix = "--param-" + name + "=";
        return arguments.stream()
                .filter(each -> each.startsWith(prefix))
                .mapToLong(each -> Long.decode(each.substring(prefix.length())))
                .sum();
    }

    private long key(String connection) {
        return keys.getOrDefault(connection, 0L);
    }

    private boolean change(String connection, List<String> arguments) {
        long other = parameter(arguments, "sark");
        if (!arguments.contains("--register-ignore") && key(connection) != parameter(arguments, "rk")) {
            return false;
        }
        generation++;
        if (arguments.contains("--register") || arguments.contains("--register-ignore")) {
            persists = arguments.contains("--param-aptpl");
            keys.compute(connection, (same, old) -> other == 0 ? null : other);
            holder = keys.containsKey(holder) ? holder : "";
            return true;
        }
        if (!keys.containsKey(connection)) {
            return false;
        }
        if (arguments.contains("--reserve")) {
            holder = holder.isEmpty() ? connection : holder;
            return holder.equals(connection);
        }
        return preempt(connection, other, arguments.contains("--preempt-abort"));
    }

    private boolean preempt(String connection, long victim, boolean aborts) {
        if (!keys.containsValue(victim)) {
            return false;
        }
        holder = key(holder) == victim ? connection : holder;
        for (String each : List.copyOf(keys.keySet())) {
            if (key(each) == victim && !each.equals(connection)) {
                keys.remove(each);
                attention.add(each);
                if (aborts) {
                    pending.removeIf(write -> isPerServer
                            ? write.connection().charAt(0) == each.charAt(0)
                            : write.connection().equals(each));
                }
            }
        }
        return true;
    }
}
