package carousel.engine.internal.health;

import carousel.common.wire.Decoder;
import carousel.common.wire.Encoder;

/**
 * A node's statement that it is meant to provide a service of the cluster, and whether it can.
 *
 * @param service such as "singleton db"
 * @param ownerId the node that provides it, or 0 if it has no owner or all usable nodes provide it
 * @param obstacle a sentence about why the node could not take the service over now, or an empty string
 */
record ServiceOffer(String service, int ownerId, boolean needsQuorum, String obstacle) {
    boolean isUsable() {
        return obstacle.isEmpty();
    }

    void writeTo(Encoder out) {
        out.putString(service).putInt(ownerId).putBoolean(needsQuorum);
        NodeHealth.write(obstacle, out);
    }

    static ServiceOffer read(Decoder in) {
        return new ServiceOffer(in.getString(), in.getInt(), in.getBoolean(), in.getString());
    }
}
