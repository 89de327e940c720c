package carousel.embedded.internal;

import java.net.InetAddress;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Watches that a member's host name does not belong to a service. One thread at a time may call {@link #check}. */
public final class OwnName {
    /** Explains that the name has led to another instance, or is null. That lasts, because instances come and go. */
    private volatile @Nullable String shared;

    /** Explains that the name currently leads only to other machines, or is null. */
    private volatile @Nullable String moved;

    /**
     * Resolves the name. Blocks.
     *
     * @param caller returns those of some local addresses at which another node of this cluster responds
     */
    public void check(String name, Function<List<String>, Set<String>> caller) {
        NameAddresses addresses = NameAddresses.of(name);
        if (addresses.isShared()) {
            shared = addresses.describe(name);
        } else if (addresses.local().size() > 1) {
            // Two instances can also share a machine.
            Set<String> twins = caller.apply(
                    addresses.local().stream().map(InetAddress::getHostAddress).toList());
            if (!twins.isEmpty()) {
                shared = "The member's name " + name + " also leads to the nodes at " + twins + ". "
                        + NameAddresses.ADVICE;
            }
        }
        // A failed lookup proves nothing in either direction.
        if (!addresses.local().isEmpty()) {
            moved = null;
        } else if (!addresses.foreign().isEmpty()) {
            moved = addresses.describe(name);
        }
    }

    /** Returns why the node must not serve, or null. Other members protect a node whose name has merely moved. */
    public @Nullable String problem(boolean isOnlyMember) {
        return shared != null || !isOnlyMember ? shared : moved;
    }
}
