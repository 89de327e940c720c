package carousel.service.maglev.internal.balancer.packet.selection;

import carousel.api.internal.maglev.SharedFlows.Phase;

/**
 * An entry of the flow table in a form that another balancer can use.
 *
 * @param key the flow's {@code ConnectionHash}, which is the same on all balancers
 * @param backend the name of the backend in its pool
 */
public record KnownFlow(long key, String pool, String backend, Phase phase, int remainingSeconds) {}
