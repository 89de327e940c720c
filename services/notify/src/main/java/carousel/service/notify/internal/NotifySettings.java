package carousel.service.notify.internal;

import carousel.text.SettingsFile;
import carousel.text.value.ValueReader;
import java.net.URI;
import java.net.URISyntaxException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The settings in {@code etc/carousel.notify.cfg}.
 *
 * @param isLogged whether events go to the node's log
 * @param isPrinted whether events go to standard output
 * @param dbus the bus for signals: {@code system}, an address, or empty for none
 * @param webhook the URL that events are posted to, null for none
 * @param secret signs the posted events, empty for none
 * @param command the program that is run for each event, empty for none
 * @param events the selected event types, for each kind of receiver
 * @param looksUpNames whether the addresses of members are resolved to host names
 * @param problems a message for each mistake in the file, without secrets; the other settings still apply
 */
record NotifySettings(
        boolean isLogged,
        boolean isPrinted,
        Snmp snmp,
        String dbus,
        @Nullable URI webhook,
        String secret,
        String command,
        Map<ReceiverKind, Set<EventType>> events,
        boolean looksUpNames,
        List<String> problems) {
    static final String PID = "carousel.notify";

    private static final int TRAP_PORT = 162;
    private static final int MAX_PORT = 65_535;

    /** The minimum that SNMP v3 requires. */
    private static final int MIN_PASSWORD_LENGTH = 8;

    /** Each manager has its own queue. */
    private static final int MAX_MANAGERS = 32;

    private static final List<String> KEYS = Stream.concat(
                    Stream.of(ReceiverKind.values()).map(ReceiverKind::eventsKey), NotifyKeys.TABLE.names().stream())
            .toList();

    /** A destination for SNMP traps. */
    record Manager(String host, int port) {}

    /** An SNMP v3 user, with the passwords for SHA-256 and AES-128. */
    record SnmpUser(String name, String authentication, String privacy) {}

    /**
     * The keys {@code snmp.*}.
     *
     * @param community for version 2c
     * @param user for version 3; null for version 2c
     * @param isInform whether managers have to acknowledge each event
     */
    record Snmp(
            List<Manager> managers,
            String community,
            @Nullable SnmpUser user,
            boolean isInform) {}

    static NotifySettings of(Map<String, ?> properties) {
        List<String> problems = new ArrayList<>();
        Map<String, String> values = SettingsFile.texts(properties);
        values.keySet().stream()
                .filter(key -> !KEYS.contains(key))
                .forEach(key -> problems.add(SettingsFile.unknownKey(key, KEYS)));
        ValueReader<RuntimeException> reader = ValueReader.ofSettings(values, problems::add);
        return new NotifySettings(
                reader.flag(NotifyKeys.LOG),
                reader.flag(NotifyKeys.STDOUT),
                new Snmp(
                        managers(reader.list(NotifyKeys.SNMP_MANAGERS), problems),
                        NotifyKeys.SNMP_COMMUNITY.valueIn(values),
                        user(values, problems),
                        reader.flag(NotifyKeys.SNMP_INFORM)),
                NotifyKeys.DBUS.valueIn(values),
                webhook(NotifyKeys.WEBHOOK.valueIn(values), problems),
                NotifyKeys.WEBHOOK_SECRET.valueIn(values),
                NotifyKeys.COMMAND.valueIn(values),
                events(reader, problems),
                reader.flag(NotifyKeys.DNS_LOOKUP),
                problems);
    }

    /** Returns whether a kind of receiver gets events of this type. */
    boolean selects(ReceiverKind receiver, EventType type) {
        // SNMP gets no application events: COROSYNC-MIB defines a trap for them, but corosync-notifyd never sends it.
        return events.getOrDefault(receiver, Set.of()).contains(type)
                && (receiver != ReceiverKind.SNMP || (type.isOfNotifyd() && type != EventType.APPLICATION));
    }

    private static Map<ReceiverKind, Set<EventType>> events(ValueReader<?> values, List<String> problems) {
        Set<EventType> common = types(values, NotifyKeys.EVENTS.name(), EnumSet.allOf(EventType.class), problems);
        Map<ReceiverKind, Set<EventType>> events = new EnumMap<>(ReceiverKind.class);
        for (ReceiverKind receiver : ReceiverKind.values()) {
            Set<EventType> defaults = EnumSet.copyOf(common);
            defaults.removeIf(type -> !type.isOfNotifyd() && receiver.isOfNotifyd());
            events.put(receiver, types(values, receiver.eventsKey(), defaults, problems));
        }
        return events;
    }

    /**
     * Parses a list of event types. If one is misspelt, returns the defaults, so that the events that the user meant
     * are not lost.
     */
    private static Set<EventType> types(
            ValueReader<?> values, String key, Set<EventType> defaults, List<String> problems) {
        List<String> labels =
                Arrays.stream(EventType.values()).map(EventType::label).toList();
        Set<EventType> types = EnumSet.noneOf(EventType.class);
        for (String item : values.list(key, "")) {
            if (labels.contains(item)) {
                types.add(EventType.valueOf(item.toUpperCase(Locale.ROOT)));
            } else {
                problems.add(
                        key + " is ignored because it has \"" + item + "\", expected " + String.join(", ", labels));
                return defaults;
            }
        }
        return types.isEmpty() ? defaults : types;
    }

    private static List<Manager> managers(List<String> items, List<String> problems) {
        if (items.size() > MAX_MANAGERS) {
            problems.add("snmp.managers has " + items.size() + " managers, expected at most " + MAX_MANAGERS
                    + "; the others get no traps, so let a manager forward them");
        }
        List<Manager> managers = new ArrayList<>();
        for (String item : items.subList(0, Math.min(items.size(), MAX_MANAGERS))) {
            Manager manager = manager(item);
            if (manager != null) {
                managers.add(manager);
            } else {
                String withoutCommunity = item.replaceFirst(".*@", "...@");
                problems.add("snmp.managers has \"" + withoutCommunity
                        + "\", expected a host, or host:port; [address]:port for IPv6");
            }
        }
        return managers;
    }

    private static @Nullable Manager manager(String item) {
        int colon = item.lastIndexOf(':');
        boolean isBareIpv6 = colon != item.indexOf(':') && !item.startsWith("[");
        if (item.contains("@")) {
            return null;
        }
        if (colon < 0 || isBareIpv6 || item.endsWith("]")) {
            return new Manager(item, TRAP_PORT);
        }
        String port = item.substring(colon + 1);
        return colon > 0 && port.matches("[0-9]{1,5}") && Integer.parseInt(port) <= MAX_PORT
                ? new Manager(item.substring(0, colon), Integer.parseInt(port))
                : null;
    }

    private static @Nullable SnmpUser user(Map<String, String> values, List<String> problems) {
        String name = NotifyKeys.SNMP_USER.valueIn(values);
        if (name.isEmpty()) {
            return null;
        }
        String authentication = NotifyKeys.SNMP_AUTHENTICATION.valueIn(values);
        String privacy = NotifyKeys.SNMP_PRIVACY.valueIn(values);
        if (Math.min(authentication.length(), privacy.length()) < MIN_PASSWORD_LENGTH) {
            problems.add("snmp.user " + name + " needs snmp.authentication and snmp.privacy, passwords of "
                    + MIN_PASSWORD_LENGTH + " characters or more; no traps are sent");
            return new SnmpUser(name, "", "");
        }
        return new SnmpUser(name, authentication, privacy);
    }

    private static @Nullable URI webhook(String text, List<String> problems) {
        if (text.isEmpty()) {
            return null;
        }
        try {
            URI address = new URI(text);
            if (text.matches("https?://.*") && address.getHost() != null && address.getPort() <= MAX_PORT) {
                return address;
            }
        } catch (URISyntaxException e) {
            // The error is reported below, without the exception's message, which quotes the possibly secret URL.
        }
        problems.add("webhook is not a valid http or https URL (its value is not shown because it may be a secret)");
        return null;
    }

    /**
     * Returns whether SNMP traps can be sent. This requires a manager and, for SNMP v3, valid passwords, without which
     * the manager would reject the traps.
     */
    boolean hasTraps() {
        SnmpUser user = snmp.user();
        return !snmp.managers().isEmpty() && (user == null || !user.privacy().isEmpty());
    }
}
