package carousel.launcher;

import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * The command line of {@code carousel-node}. It is parsed without a library, because an annotation-based parser would
 * take a tenth of the node's startup time.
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

    enum Request {
        RUN,
        HELP,
        VERSION
    }

    /** A usage error. The message is shown to the user. */
    static final class UsageException extends Exception {
        private static final long serialVersionUID = 1L;

        UsageException(String message) {
            super(message);
        }
    }

    /** Parses the arguments. A long option also accepts the form {@code --option=value}. */
    static NodeArguments parse(String... arguments) throws UsageException {
        Request request = Request.RUN;
        Path configuration = null;
        String nodeName = null;
        Path state = null;
        Path etc = null;
        Path deploy = null;
        Path pidFile = null;
        String processName = null;
        boolean parentPipe = false;
        for (int i = 0; i < arguments.length; i++) {
            String argument = arguments[i];
            int equals = argument.startsWith("--") ? argument.indexOf('=') : -1;
            String option = equals < 0 ? argument : argument.substring(0, equals);
            String value = equals < 0 ? null : argument.substring(equals + 1);
            switch (option) {
                case "-c", "--configuration", "-l", "--node", "--state", "--etc", "--deploy", "--process-name" -> {
                    if (value == null) {
                        if (++i == arguments.length) {
                            throw new UsageException(option + " needs a value");
                        }
                        value = arguments[i];
                    }
                    switch (option) {
                        case "--node" -> nodeName = value;
                        case "--state" -> state = Path.of(value);
                        case "--etc" -> etc = Path.of(value);
                        case "--deploy" -> deploy = Path.of(value);
                        case "-l" -> pidFile = Path.of(value);
                        case "--process-name" -> processName = value;
                        default -> configuration = Path.of(value);
                    }
                }
                case "-f", "--parent-pipe", "-h", "--help", "-v", "-V", "--version" -> {
                    if (value != null) {
                        throw new UsageException(option + " takes no value");
                    }
                    switch (option) {
                        case "-f" -> {}
                        case "--parent-pipe" -> parentPipe = true;
                        case "-v", "-V", "--version" -> request = Request.VERSION;
                        default -> request = Request.HELP;
                    }
                }
                default -> throw new UsageException("unknown option \"" + argument + "\"");
            }
        }
        return new NodeArguments(
                request, configuration, nodeName, state, etc, deploy, pidFile, processName, parentPipe);
    }
}
