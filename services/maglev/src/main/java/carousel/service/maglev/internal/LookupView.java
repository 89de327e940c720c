package carousel.service.maglev.internal;

import carousel.api.maglev.ForwardingState;
import carousel.api.maglev.Pool;
import carousel.api.maglev.Verdict;
import java.util.LinkedHashMap;
import java.util.Map;

/** Formats the result of a flow lookup: where the data plane named {@code plane} would send a packet, and why. */
record LookupView(Verdict verdict, String plane, ForwardingState state) {
    String text() {
        if (verdict instanceof Verdict.Forwarded forwarded) {
            String why = forwarded.known() ? "known flow" : "new flow, table slot %s".formatted(slot(forwarded));
            return "%s: to %s of pool %s, %s (hash %016x, decided by %s)"
                    .formatted(
                            forwarded.address(),
                            forwarded.backend(),
                            forwarded.pool(),
                            why,
                            forwarded.flowHash(),
                            plane);
        }
        if (verdict instanceof Verdict.Dropped dropped) {
            return "dropped: " + dropped.reason().text() + " (decided by " + plane + ")";
        }
        if (verdict instanceof Verdict.Answered) {
            return "not forwarded: the balancer itself replies to this packet (decided by " + plane + ")";
        }
        return state.addresses().isEmpty()
                ? "not forwarded: this node serves no virtual address"
                : "not forwarded: no data plane handles this packet";
    }

    private String slot(Verdict.Forwarded forwarded) {
        Pool pool = state.pools().get(forwarded.pool());
        return pool == null || pool.table().size() == 0
                ? "?"
                : Long.toUnsignedString(Long.remainderUnsigned(
                        forwarded.flowHash(), pool.table().size()));
    }

    Map<String, Object> json() {
        Map<String, Object> json = new LinkedHashMap<>();
        json.put("plane", plane);
        switch (verdict) {
            case Verdict.Forwarded forwarded -> {
                json.put("outcome", "forward");
                json.put("vip", forwarded.address());
                json.put("pool", forwarded.pool());
                json.put("backend", forwarded.backend());
                json.put("hash", "%016x".formatted(forwarded.flowHash()));
                json.put("known", forwarded.known());
            }
            case Verdict.Dropped dropped -> {
                json.put("outcome", "drop");
                json.put("reason", dropped.reason().text());
            }
            case Verdict.Answered _ -> json.put("outcome", "answer");
            default -> json.put("outcome", "none");
        }
        return json;
    }
}
