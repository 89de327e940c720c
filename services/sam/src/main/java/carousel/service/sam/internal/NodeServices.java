package carousel.service.sam.internal;

import carousel.api.cmap.Icmap;
import carousel.api.cpg.Cpg;
import carousel.api.quorum.QuorumState;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The services of the node, each of which may be absent or replaced at any time. The suppliers are thread-safe.
 *
 * @param isQuorate the quorum that was last passed to the supervisor
 * @param quorum the current quorum, even while the supervisor is blocked
 * @param highestToken the highest fencing token that this or a previous supervisor of this process has seen
 */
record NodeServices(
        Supplier<@Nullable Icmap> map,
        BooleanSupplier isQuorate,
        Supplier<QuorumState> quorum,
        Supplier<@Nullable Cpg> cpg,
        Supplier<AtomicLong> highestToken) {}
