package carousel.service.notify.internal;

import carousel.service.notify.internal.DeliveryException.Kind;
import java.util.LinkedHashMap;
import java.util.Map;
import org.freedesktop.dbus.connections.impl.DBusConnection;
import org.freedesktop.dbus.connections.impl.DBusConnectionBuilder;
import org.freedesktop.dbus.exceptions.DBusException;
import org.freedesktop.dbus.exceptions.DBusExecutionException;
import org.freedesktop.dbus.interfaces.DBus;
import org.freedesktop.dbus.types.UInt32;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends the D-Bus signals of {@code corosync-notifyd}. Link changes have their own signal name, whereas {@code
 * corosync-notifyd} sends them as quorum changes. The signals have no time or sequence number, because further
 * arguments would break listeners.
 */
final class DbusReceiver implements NotificationReceiver {
    private static final Logger LOG = LoggerFactory.getLogger("NOTIFY");
    private static final String NAME = "org.corosync";
    private static final String PATH = "/org/corosync";

    /** The D-Bus address, or empty for the system bus. */
    private final String address;

    private @Nullable DBusConnection connection;

    DbusReceiver(String address) {
        this.address = address;
    }

    @Override
    public void send(Notification notification) throws DeliveryException {
        ClusterEvent event = notification.event();
        DBusConnection bus = connect();
        try {
            String localName = event.local().name();
            UInt32 localId = number(event.local().id());
            switch (event) {
                case ClusterEvent.Member member ->
                    signal(
                            bus,
                            "NodeStateChange",
                            "suss",
                            member.name(),
                            number(member.node()),
                            member.address(),
                            member.state());
                case ClusterEvent.Quorum quorum ->
                    signal(bus, "QuorumStateChange", "sus", localName, localId, quorum.state());
                case ClusterEvent.Application application ->
                    signal(
                            bus,
                            "ConnectionStateChange",
                            "suss",
                            localName,
                            localId,
                            application.application(),
                            application.state());
                case ClusterEvent.Link link ->
                    signal(
                            bus,
                            "LinkStateChange",
                            "suuus",
                            localName,
                            localId,
                            number(link.node()),
                            number(link.link()),
                            link.state());
                default -> {
                    Map<String, String> fields = new LinkedHashMap<>();
                    notification.fields().forEach((name, value) -> fields.put(name, value.toString()));
                    signal(bus, "CarouselEvent", "ssa{ss}", event.type().label(), event.state(), fields);
                }
            }
            // Signals are not acknowledged, but the bus answers this call only after it has read the signal.
            bus.getRemoteObject("org.freedesktop.DBus", "/org/freedesktop/DBus", DBus.class)
                    .GetId();
        } catch (DBusException | RuntimeException e) {
            close();
            throw new DeliveryException(Kind.FAILED, "the bus did not accept the signal: " + e.getMessage());
        }
    }

    private DBusConnection connect() throws DeliveryException {
        DBusConnection present = connection;
        if (present != null && present.isConnected()) {
            return present;
        }
        close();
        try {
            DBusConnectionBuilder builder = address.isEmpty()
                    ? DBusConnectionBuilder.forSystemBus()
                    : DBusConnectionBuilder.forAddress(address);
            present = builder.withShared(false).build();
        } catch (DBusException | RuntimeException | LinkageError e) { // dbus-java needs optional JDK modules
            throw new DeliveryException(Kind.UNAVAILABLE, "cannot connect to the bus: " + e.getMessage());
        }
        connection = present;
        requestName(present);
        return present;
    }

    /**
     * Requests the bus name {@code org.corosync}. The system bus denies this by default. A denial is ignored, because
     * the name matters only to listeners that filter signals by sender.
     */
    private static void requestName(DBusConnection bus) {
        try {
            bus.requestBusName(NAME);
        } catch (DBusException | DBusExecutionException e) {
            LOG.debug("Cannot acquire the D-Bus name {}, so signals are sent without it: {}", NAME, e.getMessage());
        }
    }

    private static void signal(DBusConnection bus, String member, String signature, Object... values)
            throws DBusException {
        bus.sendMessage(bus.getMessageFactory().createSignal(null, PATH, NAME, member, signature, values));
    }

    private static UInt32 number(int unsigned) {
        return new UInt32(Integer.toUnsignedLong(unsigned));
    }

    @Override
    public void close() {
        DBusConnection present = connection;
        connection = null;
        if (present != null) {
            present.disconnect();
        }
    }
}
