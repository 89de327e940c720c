package carousel.service.maglev.internal;

import carousel.api.internal.maglev.ForwardingState;
import carousel.api.internal.maglev.Pool;
import carousel.api.internal.maglev.Verdict;
import org.jspecify.annotations.Nullable;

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

    private record ForwardJson(
            String plane, String outcome, String vip, String pool, String backend, String hash, boolean known) {}

    private record OtherJson(
            String plane, String outcome, @Nullable String reason) {}

    Object json() {
        return switch (verdict) {
            case Verdict.Forwarded to ->
                new ForwardJson(
                        plane,
                        "forward",
                        to.address(),
                        to.pool(),
                        to.backend(),
                        "%016x".formatted(to.flowHash()),
                        to.known());
            case Verdict.Dropped dropped ->
                new OtherJson(plane, "drop", dropped.reason().text());
            case Verdict.Answered _ -> new OtherJson(plane, "answer", null);
            default -> new OtherJson(plane, "none", null);
        };
    }
}
