package carousel.os.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.abort;

import carousel.api.internal.os.ProcessControl.MemoryLimitException;
import carousel.api.internal.os.ProcessControl.SchedulingRefusedException;
import carousel.api.internal.os.SystemCallException;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

/** Runs each case in its own process, because the changes last until the process exits. */
@EnabledOnOs(OS.LINUX)
class LibCProcessControlTest {
    private static final int REAL_TIME_PRIORITY = 37;
    private static final int POLICY = 38;
    private static final int NORMAL = 0;
    private static final int ROUND_ROBIN = 2;

    /** The child process, which performs the actions in its arguments and prints the results. */
    static final class Program {
        private Program() {}

        public static void main(String[] arguments) throws Exception {
            LibCProcessControl control = new LibCProcessControl();
            try {
                switch (arguments[0]) {
                    case "memory" -> {
                        long before = statusKilobytes("VmRSS");
                        control.lockMemory();
                        System.out.println(
                                "locked " + statusKilobytes("VmLck") + " grown " + (statusKilobytes("VmRSS") - before));
                    }
                    case "realtime" -> {
                        System.out.println("priority " + control.scheduleInRealTime() + " self "
                                + statField(Path.of("/proc/thread-self"), POLICY)
                                + " vm " + ofThread("VM Thread", POLICY)
                                + " compiler at " + ofThread("C1 CompilerThre", REAL_TIME_PRIORITY)
                                + " finalizer " + ofThread("Finalizer", POLICY));
                        Thread child = new Thread(
                                () -> System.out.println("child " + statField(Path.of("/proc/thread-self"), POLICY)));
                        child.start();
                        child.join();
                    }
                    case "nice" -> {
                        control.setNice(Integer.parseInt(arguments[1]));
                        System.out.println("nice " + statField(Path.of("/proc/thread-self"), 16));
                    }
                    default -> throw new IllegalArgumentException(arguments[0]);
                }
            } catch (MemoryLimitException | SchedulingRefusedException | SystemCallException e) {
                System.out.println(e.getClass().getSimpleName() + " " + e.getMessage());
            }
        }

        private static long statusKilobytes(String name) throws IOException {
            for (String line : Files.readAllLines(Path.of("/proc/self/status"))) {
                if (line.startsWith(name + ":")) {
                    return Long.parseLong(line.replaceAll("[^0-9]", ""));
                }
            }
            throw new IOException("no " + name);
        }

        private static String nameOf(Path thread) {
            try {
                return Files.readString(thread.resolve("comm")).strip();
            } catch (IOException e) {
                return "one that has ended";
            }
        }

        private static String ofThread(String name, int field) throws IOException {
            try (var threads = Files.newDirectoryStream(Path.of("/proc/self/task"))) {
                for (Path thread : threads) {
                    if (nameOf(thread).equals(name)) {
                        return statField(thread, field);
                    }
                }
            }
            return "absent";
        }

        /** Returns a field of proc(5)'s stat, counted from {@code state}, the first after the command name. */
        private static String statField(Path thread, int field) {
            try {
                String stat = Files.readString(thread.resolve("stat"));
                return stat.substring(stat.lastIndexOf(')') + 2).split(" ", -1)[field];
            } catch (IOException e) {
                return e.toString();
            }
        }
    }

    private static List<String> run(List<String> prefix, String... arguments) throws Exception {
        List<String> command = new ArrayList<>(prefix);
        command.addAll(List.of(
                Path.of(System.getProperty("java.home"), "bin/java").toString(),
                "-XX:+UseSerialGC",
                "-XX:TieredStopAtLevel=1",
                "-Xmx256m",
                "--enable-native-access=ALL-UNNAMED",
                "-cp",
                System.getProperty("java.class.path"),
                Program.class.getName()));
        command.addAll(List.of(arguments));
        Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
        try (BufferedReader output =
                new BufferedReader(new InputStreamReader(process.getInputStream(), StandardCharsets.UTF_8))) {
            List<String> lines = output.lines().toList();
            assertEquals(0, process.waitFor(), lines::toString);
            return lines;
        }
    }

    @Test
    void lockedMemoryDoesNotGrowTheProcess() throws Exception {
        String reported = run(List.of(), "memory").get(0);
        if (reported.startsWith("MemoryLimitException")) {
            abort("locked memory is limited for this user: " + reported);
        }
        String[] words = reported.split(" ", -1);
        assertTrue(Long.parseLong(words[1]) > 100_000, reported); // all that is mapped counts, the heap too
        assertTrue(Long.parseLong(words[3]) < 20_000, reported); // but nothing is touched for it
    }

    /** Returns a command prefix that drops capabilities but stays root, which is needed to read the classes. */
    private static List<String> withoutPrivileges() {
        if (!System.getProperty("user.name").equals("root") || !Files.exists(Path.of("/usr/bin/setpriv"))) {
            abort("taking rights away needs root and util-linux");
        }
        String rights = "-ipc_lock,-sys_resource,-sys_nice";
        return List.of(
                "prlimit", "--memlock=65536:65536", "setpriv", "--bounding-set=" + rights, "--inh-caps=" + rights);
    }

    @Test
    void reportsLockedMemoryLimit() throws Exception {
        assertEquals(List.of("MemoryLimitException Operation not permitted (1)"), run(withoutPrivileges(), "memory"));
    }

    @Test
    void reportsDeniedRealTimeScheduling() throws Exception {
        assertEquals(
                List.of("SchedulingRefusedException Operation not permitted (1)"),
                run(withoutPrivileges(), "realtime"));
    }

    @Test
    void reportsDeniedNiceValue() throws Exception {
        assertEquals(List.of("SystemCallException Permission denied (13)"), run(withoutPrivileges(), "nice", "-20"));
    }

    @Test
    void schedulesOnlyLoopAndJvmThreadsInRealTime() throws Exception {
        List<String> reported = run(List.of(), "realtime");
        if (reported.get(0).startsWith("SchedulingRefusedException")) {
            abort("real-time scheduling is refused to this user: " + reported);
        }
        assertEquals(
                List.of(
                        "priority 99 self " + ROUND_ROBIN + " vm " + ROUND_ROBIN + " compiler at 99 finalizer "
                                + NORMAL,
                        "child " + NORMAL),
                reported);
    }

    /** Every user may set the nice value 19, whatever value the tests run with. */
    @Test
    void setsNiceValueOfCallingThread() throws Exception {
        assertEquals(List.of("nice 19"), run(List.of(), "nice", "19"));
    }
}
