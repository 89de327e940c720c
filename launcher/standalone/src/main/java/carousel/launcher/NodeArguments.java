package carousel.launcher;

import carousel.text.command.CommandFailure;
import carousel.text.command.Getopt;
import carousel.text.command.Getopt.LongOption;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The command line of {@code carousel-node}.
 *
 * @param request the requested action
 * @param configuration the path of {@code corosync.conf}, or null for the distribution's own
 * @param nodeName the local node's name in the configuration, or null to determine it from the system
 * @param state the state directory, or null for the distribution's own
 * @param etc the directory with the user's settings, or null for the distribution's own
 * @param deploy the directory for hot deployment, or null for the distribution's own
 * @param pidFile the file that holds the process id and is locked while the node runs, or null for none
 * @param processName the process name to set, or null to leave it unchanged
 * @param parentPipe whether the node stops when standard input is closed
 */
record NodeArguments(
        Request request,
        @Nullable Path configuration,
        @Nullable String nodeName,
        @Nullable Path state,
        @Nullable Path etc,
        @Nullable Path deploy,
        @Nullable Path pidFile,
        @Nullable String processName,
        boolean parentPipe) {
    static final String USAGE = """
            carousel-node [-c FILE] [-f] [--node NAME] [--state DIRECTORY] [--etc DIRECTORY] [--deploy DIRECTORY]
                          [-l FILE] [--process-name NAME] [--parent-pipe]
            carousel-node -t [-c FILE] [--node NAME]
            Runs a Carousel node in the foreground until it receives SIGTERM or SIGINT.

              -c, --configuration FILE   the corosync.conf (default: a one-node cluster on 127.0.0.1)
              -f                         accepted for compatibility; the node always runs in the foreground
              -t                         run "carousel-check -t" (default: /etc/corosync/corosync.conf)
              --node NAME                the local node's name in the nodelist (default: the host name)
              --state DIRECTORY          the state directory (default: state in the distribution)
              --etc DIRECTORY            your settings, such as jvm.options (default: etc in the distribution)
              --deploy DIRECTORY         bundles to deploy at run time (default: deploy in the distribution)
              -l FILE                    lock this file and write the process id to it, like /run/corosync.pid
              --process-name NAME        the name that pidof, pgrep and killall see (default: java)
              --parent-pipe              stop the node when standard input is closed
              -h, --help                 print this help
              -v, -V, --version          print the version

            Exit status:
              0    the node stopped cleanly
              1    usage error, the OSGi framework could not run, or bundles did not stop in time
              3    the JVM ran out of memory
              7    the logging settings are unusable
              8    the configuration is unusable
              15   fatal error
              16   the state directory or system.state_dir is unusable, or an essential bundle is missing or damaged
              17   the pid file (-l) cannot be written
              18   another process uses the state directory, the pid file, or both the client sockets and a link address
              20   the section quorum is invalid, a service cannot start, or the node cannot serve C clients
              21   the ring id cannot be read or stored
              255  another node killed this one
            """;

    // Control characters stand for the options that have no short form.
    private static final char NODE = 1;
    private static final char STATE = 2;
    private static final char ETC = 3;
    private static final char DEPLOY = 4;
    private static final char PROCESS_NAME = 5;
    private static final char PARENT_PIPE = 6;
    private static final String LETTERS = "c:l:fhvV\1:\2:\3:\4:\5:";
    private static final List<LongOption> NAMES = List.of(
            new LongOption("configuration", 'c'),
            new LongOption("node", NODE),
            new LongOption("state", STATE),
            new LongOption("etc", ETC),
            new LongOption("deploy", DEPLOY),
            new LongOption("process-name", PROCESS_NAME),
            new LongOption("parent-pipe", PARENT_PIPE),
            new LongOption("help", 'h'),
            new LongOption("version", 'v'));

    enum Request {
        RUN,
        HELP,
        VERSION
    }

    /**
     * Parses the arguments.
     *
     * @throws CommandFailure for a usage error
     */
    static NodeArguments parse(String... arguments) throws CommandFailure {
        Getopt line = Getopt.parseUnabbreviated("carousel-node", LETTERS, NAMES, List.of(arguments));
        if (!line.operands().isEmpty()) {
            throw new CommandFailure(
                    "carousel-node: unexpected argument '" + line.operands().getFirst() + "'");
        }
        Request request = line.has('h') ? Request.HELP : line.has('v') || line.has('V') ? Request.VERSION : Request.RUN;
        return new NodeArguments(
                request,
                path(line, 'c'),
                line.last(NODE),
                path(line, STATE),
                path(line, ETC),
                path(line, DEPLOY),
                path(line, 'l'),
                line.last(PROCESS_NAME),
                line.has(PARENT_PIPE));
    }

    private static @Nullable Path path(Getopt line, char option) {
        String value = line.last(option);
        return value == null ? null : Path.of(value);
    }
}
