package carousel.service.notify.internal;

import java.util.Locale;

/** The kinds of receivers. Each has its own selection of event types. */
enum ReceiverKind {
    LOG,
    STDOUT,
    SNMP,
    DBUS,
    WEBHOOK,
    COMMAND;

    /** Returns the name in settings and in the log. */
    String label() {
        return name().toLowerCase(Locale.ROOT);
    }

    /** Returns the key that selects the event types for this kind. */
    String eventsKey() {
        return label() + "." + NotifyKeys.EVENTS.name();
    }

    /**
     * Returns whether the consumers expect the formats of {@code corosync-notifyd}. They get another type only if their
     * own key names it.
     */
    boolean isOfNotifyd() {
        return this == STDOUT || this == DBUS;
    }
}
