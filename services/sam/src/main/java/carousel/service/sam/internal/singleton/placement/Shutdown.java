package carousel.service.sam.internal.singleton.placement;

import carousel.common.wire.Decoder;
import carousel.common.wire.Encoder;
import java.util.stream.Stream;

/**
 * What a node reports so that a shutdown, its own or another node's, kills no application.
 *
 * @param stopMillis how long a node that takes quorum with it must wait for the sender's applications; 0 if none runs
 *     that needs quorum. On a node that is shutting down, every application counts
 */
public record Shutdown(Stage stage, long stopMillis) {
    /** The state of a node that is not shutting down and has nothing to wait for. */
    static final Shutdown NONE = new Shutdown(Stage.NONE, 0);

    /** Each stage includes the earlier ones. The names are part of the message format. */
    public enum Stage {
        NONE,
        /** The node is shutting down. */
        LEAVING,
        /** The nodes that are not shutting down will lack quorum, so all nodes stop what needs it. */
        TAKES_QUORUM,
        /** All nodes shut down, but stay in the ring until the sender ends this stage. */
        STOPS_CLUSTER
    }

    /** Bounds the time, because it comes from other nodes. */
    public Shutdown {
        stopMillis = Math.max(0, Math.min(stopMillis, Integer.MAX_VALUE));
    }

    void write(Encoder out) {
        out.putUtf(stage.name()).putLong(stopMillis);
    }

    /** Decodes the fields. A stage of a later release counts as leaving. */
    static Shutdown read(Decoder in) {
        String name = in.getUtf();
        Stage stage = Stream.of(Stage.values())
                .filter(known -> known.name().equals(name))
                .findAny()
                .orElse(Stage.LEAVING);
        return new Shutdown(stage, in.getLong());
    }
}
