package carousel.launcher.shell;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Finds the state directories of the nodes on this machine. Any user can see their shell sockets in /proc. */
final class RunningNodes {
    /** The kernel's table of Unix sockets. The flags {@code 00010000} mark a listening socket. */
    static final Path SOCKETS = Path.of("/proc/net/unix");

    private static final String SHELL_SOCKET = "/shell.sock";

    private static final String PACKAGE_HOME = "/usr/share/carousel";
    private static final Path COPIED_UNIT = Path.of("/etc/systemd/system/corosync.service");

    private RunningNodes() {}

    /** Returns how to start a node of this distribution. */
    static String startAdvice() {
        return startAdvice(System.getProperty("carousel.home"), COPIED_UNIT);
    }

    /**
     * Returns advice on how to start a node. It recommends systemctl if the distribution in {@code home} is the Debian
     * package or is started by the systemd unit {@code unit}, and otherwise the start scripts.
     */
    static String startAdvice(@Nullable String home, Path unit) {
        boolean isService = home != null && (home.equals(PACKAGE_HOME) || starts(unit, home));
        return "start one with " + (isService ? "systemctl start corosync" : "carousel-node or ./carousel start");
    }

    private static boolean starts(Path unit, String home) {
        try {
            return Files.readString(unit).contains("ExecStart=" + home + "/bin/carousel-node");
        } catch (IOException e) {
            return false; // Usually there is no such unit.
        }
    }

    static List<Path> stateDirectories(Path sockets) throws IOException {
        String table = new String(Files.readAllBytes(sockets), StandardCharsets.UTF_8);
        Set<Path> directories = new TreeSet<>();
        for (String row : table.split("\n", 0)) {
            int path = row.indexOf(" /");
            int end = row.length() - SHELL_SOCKET.length();
            if (row.endsWith(SHELL_SOCKET) && path >= 0 && path + 1 < end && isListening(row.substring(0, path))) {
                directories.add(Path.of(row.substring(path + 1, end)));
            }
        }
        return List.copyOf(directories);
    }

    /** The columns are slot, references, protocol, flags, type, state and inode. An abstract name would add more. */
    private static boolean isListening(String columns) {
        List<String> fields = new ArrayList<>(List.of(columns.split(" ", 0)));
        fields.removeAll(List.of(""));
        return fields.size() == 7 && fields.get(3).equals("00010000");
    }

    /**
     * Returns the state directory of the only running node.
     *
     * @throws NodeAbsentException if no node or several nodes are running
     */
    static Path only(List<Path> stateDirectories) throws NodeAbsentException {
        if (stateDirectories.isEmpty()) {
            throw new NodeAbsentException("no node with a shell is running on this machine; " + startAdvice());
        }
        if (stateDirectories.size() > 1) {
            throw new NodeAbsentException(
                    stateDirectories.size() + " nodes are running on this machine; select one with --state: "
                            + stateDirectories.stream().map(Path::toString).collect(Collectors.joining(", ")));
        }
        return stateDirectories.get(0);
    }
}
