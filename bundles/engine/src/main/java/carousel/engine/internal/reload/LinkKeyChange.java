package carousel.engine.internal.reload;

import carousel.api.crypto.ClusterSecret;
import carousel.api.transport.LinkKeys;
import java.util.function.Consumer;

/** Takes the key of TLS links through the same three phases as the keys of knet. Used on the loop only. */
final class LinkKeyChange {
    private enum Phase {
        IDLE,
        /** The new key is accepted, and the old key is in use. */
        PREPARED,
        /** The new key is in use, and the old key is still accepted. */
        ACTIVE
    }

    private final Consumer<LinkKeys> links;
    private LinkKeys keys = LinkKeys.NONE;
    private Phase phase = Phase.IDLE;

    LinkKeyChange(Consumer<LinkKeys> links) {
        this.links = links;
    }

    /** Sets the key without phases, which is right while no link uses it. */
    void replace(ClusterSecret key) {
        enter(Phase.IDLE, LinkKeys.of(key));
    }

    /** Begins to accept a new key. Does nothing if the key is already in use or another change is in progress. */
    void prepare(ClusterSecret next) {
        if (phase == Phase.IDLE && !next.equals(keys.own())) {
            enter(Phase.PREPARED, new LinkKeys(keys.own(), next));
        }
    }

    /** Drops a prepared key, unless it is in use. */
    void forget() {
        if (phase == Phase.PREPARED) {
            replace(keys.own());
        }
    }

    void activate() {
        if (phase == Phase.PREPARED) {
            enter(Phase.ACTIVE, new LinkKeys(keys.other(), keys.own()));
        }
    }

    void cleanUp() {
        if (phase == Phase.ACTIVE) {
            replace(keys.own());
        }
    }

    boolean isChanging() {
        return phase != Phase.IDLE;
    }

    private void enter(Phase next, LinkKeys nextKeys) {
        phase = next;
        keys = nextKeys;
        links.accept(nextKeys);
    }
}
