package carousel.console.internal;

import carousel.common.wire.Decoder;
import carousel.common.wire.Encoder;
import carousel.console.internal.action.Action;
import carousel.console.internal.support.ConsolePeers;
import carousel.console.internal.support.JsonBytes;
import carousel.console.internal.view.ConsoleReport;
import carousel.console.internal.view.QuorumStatus;
import carousel.itest.fuzz.GroupInput;
import carousel.itest.fuzz.LoopbackGroup;
import carousel.itest.fuzz.Violation;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.regex.Pattern;

/**
 * Fuzzes a console with the messages of another one. Nothing may be thrown, a message gets at most one response, and
 * the subject of an accepted action cannot be a path. Even steps send the bytes as a request, and odd steps as they are.
 * A fuzzer cannot encrypt a call, so each step also passes the bytes after the first to the handler of decrypted calls.
 */
public final class ConsoleTarget implements ConsolePeers.Handler {
    private static final Pattern WORD = Pattern.compile("\\w*");
    private static final int REQUEST = 3;

    private String subject = "";

    private ConsoleTarget() {}

    /** Called by Jazzer. */
    public static void fuzzerTestOneInput(byte[] input) {
        ConsoleTarget console = new ConsoleTarget();
        LoopbackGroup group = new LoopbackGroup();
        new ConsolePeers(console, Runnable::run).join(group);
        group.togglePeer();
        GroupInput.play(input, (step, message) -> {
            group.deliver(step % 2 == 0 ? request(message) : message);
            Violation.require(group.drain().size() <= 1, "one message got several responses");
            console.handleAsEachCall(message);
        });
    }

    private static ByteBuffer request(ByteBuffer content) {
        Encoder receivers = new Encoder().putInt(LoopbackGroup.SELF.nodeId()).putInt(LoopbackGroup.SELF.processId());
        Encoder body = new Encoder()
                .putInt(REQUEST)
                .putBytes(receivers.toBuffer())
                .putRaw(new Decoder(content).getRaw(content.remaining()));
        return new Encoder().putLong(-1).putLong(1).putBytes(body.toBuffer()).toBuffer();
    }

    private void handleAsEachCall(ByteBuffer message) {
        byte[] bytes = new Decoder(message).getRaw(message.remaining());
        byte[] body = Arrays.copyOfRange(bytes, Math.min(1, bytes.length), bytes.length);
        for (ConsolePeers.Kind kind : ConsolePeers.Kind.values()) {
            try {
                var _ = handle(LoopbackGroup.PEER.nodeId(), kind, body);
            } catch (RuntimeException e) {
                continue; // The console turns it into an error response.
            }
            Violation.require(WORD.matcher(subject).matches(), "an action names a path");
        }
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
                seed('E', 4096));
    }

    private static byte[] seed(char kind, Object body) {
        return GroupInput.of(
                new Encoder().putByte(kind).putRaw(JsonBytes.of(body)).toBuffer());
    }
}
