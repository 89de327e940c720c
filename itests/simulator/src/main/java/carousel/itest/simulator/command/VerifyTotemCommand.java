package carousel.itest.simulator.command;

import carousel.itest.simulator.capture.CaptureReader;
import carousel.itest.simulator.capture.CaptureVerifier;
import carousel.itest.simulator.capture.ReplayPlan;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Checks the wire format and the protocol against captures of real Corosync daemons. */
@Command(
        name = "carousel verify totem",
        description = {
            "Decodes and re-encodes every Totem datagram of the captures (*.pcap.gz) in a directory, and compares the"
                    + " bytes. Padding that a daemon does not set may differ.",
            "Then replays the input of captured daemons to a ring member, which must make the same decisions. The file"
                    + " replays.txt in the directory lists these replays; without it, the built-in list applies.",
            "Captures must contain Ethernet, IPv4 and UDP to ports 5405 to 5412, with udpu or with knet that is neither"
                    + " compressed nor encrypted."
        },
        mixinStandardHelpOptions = true,
        sortOptions = false,
        exitCodeListHeading = "%nExit status:%n",
        exitCodeList = {
            "0:all datagrams and replays matched",
            "1:a datagram or a replay differed",
            "2:usage error, or no captures found"
        })
public final class VerifyTotemCommand implements Callable<Integer> {
    private static final String SUFFIX = ".pcap.gz";

    @Parameters(paramLabel = "DIR", description = "directory of the captures")
    private @Nullable Path directory;

    @Spec
    private @Nullable CommandSpec spec;

    private long datagrams;
    private long failed;
    private long replayed;

    private VerifyTotemCommand() {}

    /** Runs the checks and exits with their status. */
    public static void main(String[] arguments) {
        System.exit(run(arguments));
    }

    static int run(String... arguments) {
        return new CommandLine(new VerifyTotemCommand()).execute(arguments);
    }

    @Override
    public Integer call() {
        List<Path> captures = captures();
        List<ReplayPlan> plans = plans();
        for (Path capture : captures) {
            verify(capture, plans);
        }
        System.out.println("replays that matched the daemon: " + replayed);
        System.out.println(captures.size() + " captures, " + datagrams + " datagrams, " + failed + " failed");
        return failed == 0 ? 0 : 1;
    }

    private List<Path> captures() {
        Path from = directory;
        if (from == null || !Files.isDirectory(from)) {
            throw usageError("there is no directory " + from);
        }
        List<Path> captures;
        try (Stream<Path> files = Files.list(from)) {
            captures = files.filter(file -> String.valueOf(file.getFileName()).endsWith(SUFFIX))
                    .sorted()
                    .toList();
        } catch (IOException unreadable) {
            throw usageError("the directory " + from + " cannot be read: " + unreadable.getMessage());
        }
        if (captures.isEmpty()) {
            throw usageError("the directory " + from + " contains no captures (*" + SUFFIX + ")");
        }
        return captures;
    }

    private List<ReplayPlan> plans() {
        Path from = directory;
        try {
            return from == null ? List.of() : ReplayPlan.of(from);
        } catch (IOException unreadable) {
            throw usageError(unreadable.getMessage());
        }
    }

    private ParameterException usageError(@Nullable String message) {
        CommandSpec command = spec;
        if (command == null) {
            throw new IllegalStateException("not run by the command line");
        }
        return new ParameterException(command.commandLine(), "carousel verify totem: " + message);
    }

    /** A file that cannot be read counts as one failure. */
    private void verify(Path capture, List<ReplayPlan> plans) {
        CaptureReader reader;
        try {
            reader = CaptureReader.read(capture);
        } catch (IOException unreadable) {
            failed++;
            System.err.println(capture.getFileName() + ": " + unreadable.getMessage());
            return;
        }
        long failedBefore = failed;
        long number = 0;
        String first = "";
        for (byte[] datagram : reader.datagrams()) {
            number++;
            String problem = CaptureVerifier.problem(datagram);
            if (problem != null) {
                first = failed++ == failedBefore ? "datagram " + number + " " + problem : first;
            }
        }
        datagrams += number;
        if (number == 0) {
            failed++;
            System.err.println(capture.getFileName() + ": contains no Totem datagram");
        } else if (failed > failedBefore) {
            System.err.println(capture.getFileName() + ": " + (failed - failedBefore) + " of " + number
                    + " datagrams failed, the first: " + first);
        }
        if (failed > failedBefore) {
            return; // the capture is damaged, so a replay would be meaningless
        }
        String name = String.valueOf(capture.getFileName()).replace(SUFFIX, "");
        for (ReplayPlan plan : plans) {
            if (plan.capture().equals(name)) {
                replay(plan, reader);
            }
        }
    }

    /** Replays one plan. Any difference between the member and the daemon counts as one failure. */
    private void replay(ReplayPlan plan, CaptureReader reader) {
        List<String> differences;
        try {
            differences = plan.replay(reader).differences();
        } catch (RuntimeException wrong) {
            differences = List.of(String.valueOf(wrong.getMessage()));
        }
        if (differences.isEmpty()) {
            replayed++;
        } else {
            failed++;
            System.err.println(plan.capture() + ", replay of " + plan.describeNode() + ": " + differences.size()
                    + " differences, the first: " + differences.get(0));
        }
    }
}
