package carousel.service.maglev.internal;

import carousel.api.config.AddressText;
import carousel.service.maglev.internal.floating.FloatingStatus;
import carousel.text.TextTable;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Formats the floating addresses and their owners. */
final class FloatingView {
    private FloatingView() {}

    static TextTable table(List<FloatingStatus> statuses) {
        TextTable table = new TextTable("FLOATING", "ADDRESSES", "OWNER", "PRIORITY", "THIS NODE");
        for (FloatingStatus status : statuses) {
            table.row(
                    status.name(),
                    String.join(" ", addresses(status)),
                    status.owner().isEmpty() ? "none" : "node " + ownerId(status),
                    status.priority(),
                    StateView.text(status.role()).replace('_', ' '));
        }
        return table;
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

    private static List<String> addresses(FloatingStatus status) {
        return status.addresses().stream().map(AddressText::of).toList();
    }
}
