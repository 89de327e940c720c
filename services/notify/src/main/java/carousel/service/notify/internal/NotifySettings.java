package carousel.service.notify.internal;

import carousel.text.SettingsFile;
import java.net.URI;
import java.net.URISyntaxException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * {@code etc/carousel.notify.cfg}, as people save it: with a byte-order mark, and with blanks behind values.
 *
 * @param isLogged whether the node's log has each event
 * @param isPrinted whether standard output has each event
 * @param managers who is sent traps: a host, or host and port
 * @param community what traps of version 2c begin with
 * @param user for traps of version 3; null for version 2c
 * @param isInform whether managers have to answer
 * @param dbus the bus that is sent signals: {@code system}, an address, or empty for none
 * @param webhook the address that is sent each event, null for none
 * @param secret signs what is sent there, empty for none
 * @param command the program that is run for each event, empty for none
 * @param problems what is wrong with the file, a sentence each; the rest holds
 */
record NotifySettings(
        boolean isLogged,
        boolean isPrinted,
        List<Manager> managers,
        String community,
        @Nullable SnmpUser user,
        boolean isInform,
        String dbus,
        @Nullable URI webhook,
        String secret,
        String command,
        List<String> problems) {
    private static final int TRAP_PORT = 162;
    private static final int MAX_PORT = 65_535;

    /** What SNMP asks of a password. */
    private static final int SHORTEST_PASSWORD = 8;

    private static final Set<String> KEYS = new TreeSet<>(Set.of(
            "log",
            "stdout",
            "snmp.managers",
            "snmp.community",
            "snmp.user",
            "snmp.authentication",
            "snmp.privacy",
            "snmp.inform",
            "dbus",
            "webhook",
            "webhook.secret",
            "command"));

    /** Where traps go. */
    record Manager(String host, int port) {}

    /** Who sends traps of version 3, with passwords for SHA-256 and AES-128. */
    record SnmpUser(String name, String authentication, String privacy) {}

    static NotifySettings of(Map<String, ?> properties) {
        List<String> problems = new ArrayList<>();
        Map<String, String> texts = SettingsFile.texts(properties);
        texts.keySet().forEach(key -> {
            if (!KEYS.contains(key)) {
                problems.add("the key \"" + key + "\" is unknown, those are " + String.join(", ", KEYS));
            }
        });
        return new NotifySettings(
                isYes(texts, "log", true, problems),
                isYes(texts, "stdout", false, problems),
                managers(texts.getOrDefault("snmp.managers", ""), problems),
                texts.getOrDefault("snmp.community", "public"),
                user(texts, problems),
                isYes(texts, "snmp.inform", false, problems),
                texts.getOrDefault("dbus", ""),
                webhook(texts.getOrDefault("webhook", ""), problems),
                texts.getOrDefault("webhook.secret", ""),
                texts.getOrDefault("command", ""),
                problems);
    }

    private static boolean isYes(Map<String, String> texts, String key, boolean standard, List<String> problems) {
        String text = texts.getOrDefault(key, "");
        if (!text.isEmpty() && !text.equalsIgnoreCase("true") && !text.equalsIgnoreCase("false")) {
            problems.add(key + " is " + text + ", expected true or false");
            return standard;
        }
        return text.isEmpty() ? standard : Boolean.parseBoolean(text);
    }

    private static List<Manager> managers(String text, List<String> problems) {
        List<Manager> managers = new ArrayList<>();
        for (String word : text.split("[ ,]+", -1)) {
            Manager manager = manager(word);
            if (manager != null) {
                managers.add(manager);
            } else if (!word.isEmpty()) {
                problems.add(
                        "snmp.managers has \"" + word + "\", expected a host, or host:port; [address]:port for IPv6");
            }
        }
        return managers;
    }

    private static @Nullable Manager manager(String word) {
        int colon = word.lastIndexOf(':');
        boolean isBareIpv6 = colon != word.indexOf(':') && !word.startsWith("[");
        if (word.isEmpty()) {
            return null;
        }
        if (colon < 0 || isBareIpv6 || word.endsWith("]")) {
            return new Manager(word, TRAP_PORT);
        }
        String port = word.substring(colon + 1);
        return colon > 0 && port.matches("[0-9]{1,5}") && Integer.parseInt(port) <= MAX_PORT
                ? new Manager(word.substring(0, colon), Integer.parseInt(port))
                : null;
    }

    private static @Nullable SnmpUser user(Map<String, String> texts, List<String> problems) {
        String name = texts.getOrDefault("snmp.user", "");
        if (name.isEmpty()) {
            return null;
        }
        String authentication = texts.getOrDefault("snmp.authentication", "");
        String privacy = texts.getOrDefault("snmp.privacy", "");
        if (Math.min(authentication.length(), privacy.length()) < SHORTEST_PASSWORD) {
            problems.add("snmp.user " + name + " needs snmp.authentication and snmp.privacy, passwords of "
                    + SHORTEST_PASSWORD + " characters or more; no traps are sent");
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
            if (text.matches("https?://.*") && address.getHost() != null) {
                return address;
            }
        } catch (URISyntaxException e) {
            // told below
        }
        problems.add("webhook is \"" + text + "\", expected an address with http or https");
        return null;
    }

    /** Whether traps can be sent: a user without passwords would send what nobody accepts. */
    boolean hasTraps() {
        return !managers.isEmpty() && (user == null || !user.privacy().isEmpty());
    }
}
