package carousel.service.notify.internal;

import java.util.Locale;

/** The types of events that a receiver can select. */
enum EventType {
    NODE,
    QUORUM,
    LINK,
    APPLICATION,
    FAULT,
    FLOATING,
    SINGLETON,
    PROBLEM;

    /** Returns whether {@code corosync-notifyd} has this type, and so defines a line and a signal for it. */
    boolean isOfNotifyd() {
        return this == NODE || this == QUORUM || this == LINK || this == APPLICATION;
    }

    /** Returns the name that is used in the settings and in the field {@code event}. */
    String label() {
        return name().toLowerCase(Locale.ROOT);
    }
}
