package carousel.service.sam.internal.singleton;

import carousel.api.internal.maglev.BalancerStatus;
import carousel.service.sam.internal.application.SupervisedApplication;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;

/** Judges from the load balancer's reports whether this node can serve one floating section of a singleton. */
final class AddressFitness {
    /** A link may be down for this long, as during its negotiation. */
    static final long BLOCKED_MILLIS = 5000;

    /** The time for an owner that reports no obstacle, as while it probes or its load balancer is updated. */
    static final long UNSERVED_MILLIS = 30_000;

    /** After this time, a node that has failed to serve the addresses tries again. */
    static final long RETRY_MILLIS = 600_000;

    /** The state of the singleton on this node. */
    enum Role {
        IDLE,
        SERVING,
        /** It is starting, stopping or failed, which would explain any report. */
        OTHER;

        static Role of(SupervisedApplication singleton) {
            if (singleton.isServing()) {
                return SERVING;
            }
            return singleton.isStandby() ? IDLE : OTHER;
        }
    }

    private enum Report {
        UNKNOWN,
        BLOCKED,
        ABLE,
        SERVED_ELSEWHERE
    }

    private final String section;
    private Role role = Role.OTHER;
    private Report report = Report.UNKNOWN;
    private long reportMillis;
    private long ableMillis;
    private boolean isUnfit;

    /** It stays while the load balancer does not report, as during an update of its bundle. */
    private boolean isExcluded;

    /**
     * When this node was last an unfit owner. An idle node does not see every obstacle, such as a failing check, so
     * without this memory two nodes with the same fault would pass the singleton back and forth.
     */
    private OptionalLong failedMillis = OptionalLong.empty();

    AddressFitness(String section) {
        this.section = section;
    }

    void setRole(Role next, long nowMillis) {
        if (next != role) {
            role = next;
            report = Report.UNKNOWN;
            ableMillis = nowMillis;
            isUnfit = false;
        }
    }

    void reported(BalancerStatus status, long nowMillis) {
        Optional<BalancerStatus.Floating> reported = status.floating().stream()
                .filter(floating -> floating.name().equals(section))
                .findAny();
        reported.ifPresent(floating -> isExcluded = floating.role() == BalancerStatus.Role.EXCLUDED);
        Report next = reported.map(this::classify).orElse(Report.UNKNOWN);
        if (next != report) {
            report = next;
            reportMillis = nowMillis;
        }
        if (isAble() || role == Role.OTHER) {
            ableMillis = nowMillis;
        }
        long lastedMillis = nowMillis - reportMillis;
        boolean isBlocked = report == Report.BLOCKED && lastedMillis >= BLOCKED_MILLIS;
        isUnfit = isBlocked || nowMillis - ableMillis >= UNSERVED_MILLIS;
        boolean isServed =
                role == Role.SERVING ? isAble() : report == Report.SERVED_ELSEWHERE && lastedMillis >= BLOCKED_MILLIS;
        if (isUnfit && role == Role.SERVING) {
            failedMillis = OptionalLong.of(nowMillis);
        } else if (isServed || isBlocked || nowMillis - failedMillis.orElse(nowMillis) >= RETRY_MILLIS) {
            failedMillis = OptionalLong.empty(); // an idle node that sees the obstacle also sees its end
        }
    }

    private Report classify(BalancerStatus.Floating floating) {
        if (role == Role.OTHER) {
            return Report.UNKNOWN;
        }
        if (!floating.blockedAddresses().isEmpty()
                || Set.of(BalancerStatus.Role.BLOCKED, BalancerStatus.Role.EXCLUDED)
                        .contains(floating.role())) {
            return Report.BLOCKED;
        }
        if (floating.role() != (role == Role.SERVING ? BalancerStatus.Role.OWNER : BalancerStatus.Role.STANDBY)) {
            return Report.UNKNOWN;
        }
        return role == Role.IDLE && floating.ownerNodeId() != 0 ? Report.SERVED_ELSEWHERE : Report.ABLE;
    }

    private boolean isAble() {
        return report == Report.ABLE || report == Report.SERVED_ELSEWHERE;
    }

    boolean isExcluded() {
        return isExcluded;
    }

    Fitness fitness() {
        if (isExcluded) {
            return new Fitness(Fitness.Level.UNFIT, "has the priority 0 for the floating address " + section);
        }
        if (isUnfit || (role == Role.IDLE && failedMillis.isPresent())) {
            return new Fitness(Fitness.Level.UNFIT, "cannot serve its floating address " + section);
        }
        return isAble()
                ? Fitness.FIT
                : new Fitness(Fitness.Level.DOUBTFUL, "does not serve its floating address " + section);
    }
}
