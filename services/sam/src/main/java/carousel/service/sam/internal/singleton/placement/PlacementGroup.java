package carousel.service.sam.internal.singleton.placement;

import carousel.api.cpg.Cpg;
import carousel.api.cpg.CpgSession;
import carousel.api.cpg.GroupChange;
import carousel.api.cpg.GroupMember;
import carousel.api.internal.cpg.InternalGroup;
import carousel.api.internal.cpg.InternalGroupListener;
import carousel.api.loop.EventLoop;
import carousel.api.loop.LoopTimer;
import carousel.common.group.RejoiningSession;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.HashSet;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Connects a {@link Placement} to the supervisors' process group. Use only on the placement's event loop. */
final class PlacementGroup {
    private static final Logger LOG = LoggerFactory.getLogger("SAM");

    /** Services have process ids from here on. */
    private static final int MIN_SERVICE_PROCESS_ID = 1 << 30;

    private final EventLoop loop;
    private final Placement placement;
    private final LoopTimer resend;
    private final Set<Integer> warnedNodes = new HashSet<>();
    private final RejoiningSession session;
    private @Nullable Cpg cpg;
    private Set<Integer> members = Set.of();

    PlacementGroup(EventLoop loop, Placement placement) {
        this.loop = loop;
        this.placement = placement;
        resend = loop.newTimer(placement::resend);
        session = new RejoiningSession(new Listener(), RejoiningSession.Scheduler.on(loop), LOG);
    }

    /** Joins through this service, or leaves the group if it is null. */
    void use(@Nullable Cpg next) {
        if (Objects.equals(next, cpg)) {
            return;
        }
        cpg = next;
        // The instances must be stopping before the other members see this node leave and start their delay.
        left();
        session.close();
        placement.setStatelessNodes(next == null ? ring -> Set.of() : next::nodesWithoutSupervisorState);
        if (next != null) {
            session.join(listener -> next.join(InternalGroup.SUPERVISORS.groupName(), listener, loop::tryExecute));
        }
    }

    void send(PlacementReport report) {
        CpgSession current = session.current();
        if (current != null) {
            current.send(report.encode(), failure -> loop.tryExecute(() -> resendLater(failure)));
        }
    }

    private void resendLater(Throwable failure) {
        LOG.debug("Cannot send a report to the other supervisors: {}", failure.toString());
        resend.start(RejoiningSession.RETRY_NANOS);
    }

    private void left() {
        members = Set.of();
        placement.groupChanged(Set.of(), Set.of());
    }

    static boolean isService(GroupMember member) {
        return member.processId() >= MIN_SERVICE_PROCESS_ID;
    }

    private static Set<Integer> nodeIds(Stream<GroupMember> members) {
        return members.filter(PlacementGroup::isService)
                .map(GroupMember::nodeId)
                .collect(Collectors.toSet());
    }

    private final class Listener implements InternalGroupListener {
        @Override
        public void delivered(GroupMember sender, ByteBuffer message) {
            if (!isService(sender)) {
                return;
            }
            try {
                placement.delivered(sender.nodeId(), PlacementReport.decode(message));
            } catch (IOException e) {
                if (warnedNodes.add(sender.nodeId())) {
                    LOG.error(
                            "No singleton can start, because the report of {} is unreadable ({}). Run the same release on all nodes.",
                            placement.view().describe(sender.nodeId()),
                            e.toString());
                }
                placement.unreadable(sender.nodeId());
            }
        }

        @Override
        public void membershipChanged(GroupChange change) {
            Set<Integer> now = nodeIds(change.members().stream());
            Set<Integer> joined = nodeIds(change.joined().stream().map(GroupChange.Changed::member));
            if (!now.equals(members) || !joined.isEmpty()) {
                members = now;
                placement.groupChanged(now, joined);
            }
        }

        @Override
        public void sessionEnded(String reason) {
            LOG.debug("The session in the supervisors' process group has ended: {}", reason);
            left();
        }
    }
}
