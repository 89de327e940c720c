package carousel.itest.simulator;

import java.util.Locale;

/** The value of {@code totem.failure_detection} in a node's file. */
public enum DetectionSetting {
    ADAPTIVE,
    TOLERANT,
    /** The file asks for nothing. That gives Corosync's behaviour, but tolerant times in release 0.6.0. */
    DEFAULT;

    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT);
    }
}
