package carousel.service.maglev.internal;

import carousel.api.config.AddressText;
import carousel.api.maglev.BalancerStatus;
import carousel.service.maglev.internal.floating.FloatingStatus;
import carousel.text.TextTable;
import java.net.InetAddress;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/** Formats the floating addresses and their owners. */
final class FloatingView {
    private static final int MAX_LISTED_ADDRESSES = 8;

    private FloatingView() {}

    /** Returns why this node cannot serve an address, if it is a floating one and the node knows a reason. */
    static Optional<String> obstacle(List<FloatingStatus> statuses, InetAddress address) {
        return statuses.stream()
                .map(status -> status.obstacles().get(address))
                .filter(Objects::nonNull)
                .findFirst();
    }

    private static String summary(List<String> addresses) {
        int more = addresses.size() - MAX_LISTED_ADDRESSES;
        return more <= 0
                ? String.join(" ", addresses)
                : String.join(" ", addresses.subList(0, MAX_LISTED_ADDRESSES)) + " and " + more + " more";
    }

    static TextTable table(List<FloatingStatus> statuses) {
        TextTable table = new TextTable("FLOATING", "ADDRESSES", "OWNER", "PRIORITY", "THIS NODE");
        for (FloatingStatus status : statuses) {
            table.row(
                    status.name(),
                    summary(addresses(status)),
                    status.owner().isEmpty() ? "none" : status.ownerName(),
                    status.priority(),
                    label(status.role()));
        }
        return table;
    }

    /**
     * Returns the role for people, to whom "standby" is the maintenance mode. Scripts for earlier releases recognise a
     * node that could take over by the last word of its line, so that word stays.
     */
    private static String label(FloatingStatus.Role role) {
        return switch (role) {
            case STANDBY -> "idle, not in standby";
            case MAINTENANCE -> "in standby";
            default -> StateView.text(role).replace('_', ' ');
        };
    }

    static BalancerStatus.Floating status(FloatingStatus status) {
        return new BalancerStatus.Floating(
                status.name(),
                addresses(status),
                status.owner().orElse(0),
                StateView.text(status.role()),
                status.addresses().stream()
                        .filter(status.obstacles()::containsKey)
                        .map(AddressText::of)
                        .toList());
    }

    static Map<String, Object> json(FloatingStatus status) {
        Map<String, Object> json = new LinkedHashMap<>();
        json.put("name", status.name());
        json.put("addresses", addresses(status));
        json.put("owner", ownerId(status));
        json.put("priority", status.priority());
        json.put("role", StateView.text(status.role()));
        return json;
    }

    /** Returns the owner's node id, or 0 if there is no owner. */
    private static long ownerId(FloatingStatus status) {
        return Integer.toUnsignedLong(status.owner().orElse(0));
    }

    static List<String> addresses(FloatingStatus status) {
        return status.addresses().stream().map(AddressText::of).toList();
    }
}
