package carousel.service.maglev.internal.common.config;

import carousel.service.maglev.internal.common.ip.NumericAddress;
import carousel.text.value.Booleans;
import java.net.InetAddress;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * What the load balancer needs to know about the health check of a supervised application.
 *
 * @param addresses the IP addresses that occur in the check's URL or command
 * @param urlHosts those of the addresses that are the host of a URL, to which the check certainly connects
 */
public record ApplicationCheck(boolean isSingleton, Set<InetAddress> addresses, Set<InetAddress> urlHosts) {
    private static final Pattern HEALTH_KEY = Pattern.compile("(sam\\.application\\.[0-9]+\\.)health");
    private static final String LITERAL = "([0-9]+(?:\\.[0-9]+){3}|[0-9a-fA-F]*:[0-9a-fA-F]*:[0-9a-fA-F:]*)";
    private static final Pattern ADDRESS = Pattern.compile(LITERAL);
    private static final Pattern URL_HOST = Pattern.compile("://(?:[^/\\s]*@)?\\[?" + LITERAL + "(?![\\w.-])");

    /** Returns the checks in the keys of corosync.conf, by the name of the application. */
    public static Map<String, ApplicationCheck> of(Map<String, String> keys) {
        Map<String, ApplicationCheck> checks = new HashMap<>();
        keys.forEach((key, health) -> {
            Matcher matcher = HEALTH_KEY.matcher(key);
            if (matcher.matches()) {
                String prefix = matcher.group(1);
                checks.put(
                        keys.getOrDefault(prefix + "name", ""),
                        new ApplicationCheck(
                                Booleans.parse(keys.getOrDefault(prefix + "singleton", ""))
                                        .orElse(false),
                                find(ADDRESS, health),
                                find(URL_HOST, health)));
            }
        });
        return checks;
    }

    private static Set<InetAddress> find(Pattern pattern, String text) {
        Set<InetAddress> found = new HashSet<>();
        for (Matcher matcher = pattern.matcher(text); matcher.find(); ) {
            try {
                found.add(NumericAddress.parse(matcher.group(1)));
            } catch (IllegalArgumentException e) {
                // The text only resembles an address, like a time of day.
            }
        }
        return found;
    }

    /** Returns whether the application is a singleton that may need one of these addresses to become healthy. */
    public boolean needsAddressToStart(FloatingSettings floating) {
        return isSingleton && floating.addresses().stream().anyMatch(own -> addresses.contains(own.address()));
    }
}
