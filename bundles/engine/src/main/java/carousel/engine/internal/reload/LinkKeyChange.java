package carousel.engine.internal.reload;

import carousel.api.crypto.ClusterSecret;
import carousel.api.transport.LinkKeys;
import java.util.function.Consumer;

/** Rotates the key of TLS links in knet's three phases: prepare, activate, clean up. Use it only on the event loop. */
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

    /** Replaces the key in one step. This is safe only if no link uses the old key. */
    void replace(ClusterSecret key) {
        enter(Phase.IDLE, LinkKeys.of(key));
    }

    /** Begins to accept a new key. Does nothing if the key is already in use or another change is in progress. */
    void prepare(ClusterSecret next) {
        if (phase == Phase.IDLE && !next.equals(keys.own())) {
            enter(Phase.PREPARED, new LinkKeys(keys.own(), next));
        }
    }

    /** Discards the new key if it is prepared but not yet activated. */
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
