package carousel.service.maglev.internal;

import carousel.api.internal.config.AddressText;
import carousel.api.internal.maglev.BalancerStatus;
import carousel.api.internal.maglev.BalancerStatus.Role;
import carousel.service.maglev.internal.floating.FloatingStatus;
import carousel.text.TextTable;
import java.net.InetAddress;
import java.util.List;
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
     * Returns the role for people, to whom "standby" is the maintenance mode. The manual shows these labels.
     */
    private static String label(Role role) {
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
                status.role(),
                status.addresses().stream()
                        .filter(status.obstacles()::containsKey)
                        .map(AddressText::of)
                        .toList());
    }

    /** {@code owner} is 0 if there is none. */
    record FloatingJson(String name, List<String> addresses, long owner, int priority, Role role) {}

    static FloatingJson json(FloatingStatus status) {
        return new FloatingJson(
                status.name(),
                addresses(status),
                Integer.toUnsignedLong(status.owner().orElse(0)),
                status.priority(),
                status.role());
    }

    static List<String> addresses(FloatingStatus status) {
        return status.addresses().stream().map(AddressText::of).toList();
    }
}
