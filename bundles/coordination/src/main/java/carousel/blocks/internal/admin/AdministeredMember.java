package carousel.blocks.internal.admin;

import carousel.blocks.CoordinatorStatus;
import carousel.blocks.internal.callbacks.Callbacks;
import carousel.blocks.internal.host.NodeList;
import carousel.blocks.internal.objects.SharedState;
import carousel.blocks.internal.replication.Environment;
import carousel.blocks.internal.replication.Replica;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The parts of a coordinator that its administration works with.
 *
 * @param replica completes its futures on its own threads, so their callbacks must not block
 * @param state returns this member's copy, which is empty until it has been loaded
 * @param nodeList returns the ring's nodes, or null unless an embedded node manages them
 * @param failures turns a failure of the replica into the public exception
 */
public record AdministeredMember(
        String group,
        Replica replica,
        Supplier<SharedState> state,
        Supplier<CoordinatorStatus> status,
        Supplier<@Nullable NodeList> nodeList,
        Function<Throwable, RuntimeException> failures,
        Callbacks callbacks,
        Environment environment,
        LongSupplier maxStateBytes) {}
