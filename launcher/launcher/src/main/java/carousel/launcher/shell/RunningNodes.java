package carousel.launcher.shell;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Finds the state directories of the nodes on this machine. Any user can see their shell sockets in /proc. */
final class RunningNodes {
    /** The kernel's table of Unix sockets. The flags {@code 00010000} mark a listening socket. */
    static final Path SOCKETS = Path.of("/proc/net/unix");

    private static final Pattern SHELL =
            Pattern.compile("^\\S+: \\S+ \\S+ 00010000 \\S+ \\S+ +\\d+ (/.*)/shell\\.sock$", Pattern.MULTILINE);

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
        return SHELL.matcher(table)
                .results()
                .map(shell -> Path.of(shell.group(1)))
                .distinct()
                .sorted()
                .toList();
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
