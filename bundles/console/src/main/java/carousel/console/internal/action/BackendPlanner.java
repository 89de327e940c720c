package carousel.console.internal.action;

import carousel.api.internal.BalancerDryRun;
import carousel.api.internal.maglev.BalancerStatus.PoolMember;
import carousel.api.internal.maglev.LoadBalancer;
import carousel.console.internal.action.ActionPlanner.Plan;
import carousel.console.internal.support.ConsoleException;
import carousel.console.internal.support.NodeServices;
import carousel.console.internal.view.QuorumStatus.Outcome;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;

/** Plans the actions on one backend of the load balancer. They apply to all nodes. */
final class BackendPlanner {
    private static final Outcome FLOWS_CONTINUE = new Outcome(false, "Existing flows keep their backends.");

    private final NodeServices services;
    private final String selector;
    private final List<PoolMember> backends;
    private final PoolMember backend;

    /** Looks up the backend that {@code selector} names as {@code POOL/BACKEND}. */
    BackendPlanner(NodeServices services, String selector) {
        this.services = services;
        this.selector = selector;
        services.query(BalancerDryRun.class, BalancerDryRun::checkChange);
        backends = services.query(LoadBalancer.class, LoadBalancer::status).backends();
        backend = backends.stream()
                .filter(member -> selector.equals(member.pool() + "/" + member.name()))
                .findFirst()
                .orElseThrow(() -> new ConsoleException("The load balancer has no backend \"" + selector + "\"."));
    }

    Plan enable() {
        return plan(
                "Enable " + selector,
                "The backend gets new flows while it is healthy and its weight is above 0.",
                FLOWS_CONTINUE,
                LoadBalancer::enable);
    }

    Plan drain() {
        return plan(
                "Drain " + selector, "The backend gets no new flows.", unlessLast(FLOWS_CONTINUE), LoadBalancer::drain);
    }

    Plan disable() {
        return plan(
                "Disable " + selector,
                "The backend gets no more packets.",
                unlessLast(new Outcome(true, "Its connections break. Drain it instead to let them finish.")),
                LoadBalancer::disable);
    }

    Plan setWeight(String text) {
        int weight = text.matches("[0-9]{1,9}") ? Integer.parseInt(text) : -1;
        if (weight < 0 || weight > LoadBalancer.MAX_WEIGHT) {
            throw new ConsoleException(
                    "The weight is \"" + text + "\", expected a number from 0 to " + LoadBalancer.MAX_WEIGHT + ".");
        }
        return plan(
                "Set the weight of " + selector + " to " + weight,
                "The backends of a pool share its new flows in proportion to their weights.",
                weight == 0 ? unlessLast(FLOWS_CONTINUE) : FLOWS_CONTINUE,
                (balancer, name) -> balancer.setWeight(name, weight));
    }

    /** Returns the usual impact, or a warning if the pool would be left without a backend. */
    private Outcome unlessLast(Outcome usual) {
        boolean hasOther = backends.stream()
                .anyMatch(other -> !other.equals(backend) && other.pool().equals(backend.pool()) && other.share() > 0);
        return hasOther
                ? usual
                : new Outcome(true, "No other backend of the pool " + backend.pool() + " accepts new flows.");
    }

    private Plan plan(
            String title,
            String effect,
            Outcome impact,
            BiFunction<LoadBalancer, String, CompletableFuture<Void>> request) {
        return new Plan(
                title,
                effect + " This applies to all nodes, and is not written to corosync.conf.",
                impact,
                () -> services.use(LoadBalancer.class, balancer -> request.apply(balancer, selector)));
    }
}
