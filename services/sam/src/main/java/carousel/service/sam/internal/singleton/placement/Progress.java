package carousel.service.sam.internal.singleton.placement;

import carousel.api.sam.SingletonStatus.Phase;
import carousel.common.wire.Decoder;
import carousel.common.wire.Encoder;
import carousel.text.Printable;
import java.util.stream.Stream;

/**
 * What a node reports about a singleton for the status, for waiting commands and for the choice of a successor. No rule
 * that excludes a second instance depends on it.
 *
 * @param phase the state of the node's instance
 * @param restartMillis how long a stop and a start may take together, according to the node's settings. The
 *     longer time that units have for a planned stop counts only during that stop
 * @param lastFailure why the application last failed or cannot run on the node; empty if there is no such reason
 * @param blocker a sentence about a fault that keeps the instance from ending; empty if there is none
 * @param pending a sentence about what the node lacks for the service, such as its address; empty if it lacks nothing
 * @param isStartRequested whether an administrator has asked the node to start the singleton while it is frozen
 */
public record Progress(
        Phase phase, long restartMillis, String lastFailure, String blocker, String pending, boolean isStartRequested) {
    public static final Progress NONE = new Progress(Phase.DOWN, 0, "", "", "", false);

    private static final int MAX_TEXT_LENGTH = 400;

    /** Bounds the values, because they come from applications and from other nodes. */
    public Progress {
        restartMillis = Math.max(0, Math.min(restartMillis, Integer.MAX_VALUE));
        lastFailure = bounded(lastFailure);
        blocker = bounded(blocker);
        pending = bounded(pending);
    }

    private static String bounded(String text) {
        int[] codePoints =
                Printable.masked(text).codePoints().limit(MAX_TEXT_LENGTH).toArray();
        return new String(codePoints, 0, codePoints.length);
    }

    /** Returns the progress on a node that cannot run the singleton for this reason. */
    public static Progress unavailable(String reason) {
        return new Progress(Phase.DOWN, 0, reason, "", "", false);
    }

    /** Returns whether the node has, or could have, everything that the service needs. */
    boolean lacksNothing() {
        return pending.isEmpty();
    }

    Progress withPhase(Phase next) {
        return new Progress(next, restartMillis, lastFailure, blocker, pending, isStartRequested);
    }

    void write(Encoder out) {
        out.putUtf(phase.name())
                .putLong(restartMillis)
                .putUtf(lastFailure)
                .putUtf(blocker)
                .putUtf(pending)
                .putBoolean(isStartRequested);
    }

    /** Decodes the fields. A phase of a later release counts as starting. */
    static Progress read(Decoder in) {
        String name = in.getUtf();
        Phase phase = Stream.of(Phase.values())
                .filter(known -> known.name().equals(name))
                .findAny()
                .orElse(Phase.STARTING);
        return new Progress(phase, in.getLong(), in.getUtf(), in.getUtf(), in.getUtf(), in.getBoolean());
    }
}
