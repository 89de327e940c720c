package carousel.itest.simulator;

import java.util.Locale;

/** The value of {@code totem.failure_detection} in a node's file. */
public enum DetectionSetting {
    ADAPTIVE,
    TOLERANT,
    /** The file asks for nothing, which gives Corosync's behaviour. */
    DEFAULT;

    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT);
    }
}
