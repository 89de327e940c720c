package carousel.console.internal;

import carousel.console.internal.action.Action;
import carousel.console.internal.support.ConsolePeers;
import carousel.console.internal.support.JsonBytes;
import carousel.console.internal.view.ConsoleReport;
import carousel.console.internal.view.QuorumStatus;
import carousel.itest.fuzz.GroupInput;
import carousel.itest.fuzz.LoopbackGroup;
import carousel.itest.fuzz.Violation;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.regex.Pattern;

/**
 * Fuzzes a console with the messages of another one. Nothing may be thrown, a message gets at most one response, and
 * the subject of an accepted action cannot be a path.
 */
public final class ConsoleTarget implements ConsolePeers.Handler {
    private static final Pattern WORD = Pattern.compile("\\w*");

    /** Violations are kept here because {@link ConsolePeers} turns an exception of a call into a response. */
    private String subject = "";

    private ConsoleTarget() {}

    /** Called by Jazzer. */
    public static void fuzzerTestOneInput(byte[] input) {
        ConsoleTarget console = new ConsoleTarget();
        LoopbackGroup group = new LoopbackGroup();
        new ConsolePeers(console, Runnable::run, 0).join(group);
        group.togglePeer();
        GroupInput.play(input, (step, message) -> {
            group.deliver(message);
            Violation.require(group.drain().size() <= 1, "one message got several responses");
            Violation.require(WORD.matcher(console.subject).matches(), "an action names a path");
        });
    }

    @Override
    public void broadcastReceived(int nodeId, ConsolePeers.Kind kind, byte[] body) {
        if (kind == ConsolePeers.Kind.REPORT) {
            // A report goes on to the browsers, so it must be possible to write it again.
            var _ = JsonBytes.of(JsonBytes.read(body, ConsoleReport.class));
        }
    }

    @Override
    public byte[] handle(int nodeId, ConsolePeers.Kind kind, byte[] body) {
        switch (kind) {
            case PREVIEW -> subject = JsonBytes.read(body, Action.class).subject();
            case PERFORM ->
                subject = JsonBytes.read(body, Action.Signed.class)
                        .confirmed()
                        .action()
                        .subject();
            case DIAGNOSTICS -> {
                return JsonBytes.of(JsonBytes.read(body, Integer.class));
            }
            default -> {}
        }
        return body;
    }

    /** Returns well-formed inputs. */
    public static List<byte[]> seeds() {
        Action act = new Action(Action.Kind.STOP_BUNDLE, 1, "17");
        Action.Preview preview =
                new Action.Preview("Stop", "It stops.", new QuorumStatus.Outcome(false, "Quorum stays."));
        ConsoleReport report = new ConsoleReport(
                2,
                "off",
                List.of(new ConsoleReport.Link(1, 0, "udp", "10.0.0.1", "up", true, 80, 0, 1397)),
                List.of(new ConsoleReport.Traffic(1, 2, 3)),
                4,
                "1.0",
                4711);
        return List.of(
                seed('L', ""),
                seed('R', report),
                seed('D', ""),
                seed('F', act),
                seed('P', new Action.Signed(new Action.Confirmed(act, preview), "operator")),
                seed('E', 4096),
                seed('a', preview),
                seed('r', "no"));
    }

    private static byte[] seed(char kind, Object body) {
        byte[] json = JsonBytes.of(body);
        return GroupInput.of(ByteBuffer.allocate(1 + Integer.BYTES + Long.BYTES + json.length)
                .put((byte) kind)
                .putInt(LoopbackGroup.SELF.nodeId())
                .putLong(1)
                .put(json)
                .flip());
    }
}
