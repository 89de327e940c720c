package carousel.service.sam.internal.singleton;

import carousel.api.CorosyncException;
import carousel.api.cpg.Cpg;
import carousel.api.cpg.CpgSession;
import carousel.api.cpg.GroupChange;
import carousel.api.cpg.GroupMember;
import carousel.api.cpg.InternalGroup;
import carousel.api.cpg.InternalGroupListener;
import carousel.api.loop.EventLoop;
import carousel.api.loop.LoopTimer;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.HashSet;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Connects a {@link Placement} to the supervisors' process group. Use only on the placement's event loop. */
final class PlacementGroup {
    private static final Logger LOG = LoggerFactory.getLogger("SAM");
    private static final long RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    /** Services have process ids from here on. Nodes before 0.3.0 have no singletons, but their clients can join. */
    private static final int MIN_SERVICE_PROCESS_ID = 1 << 30;

    private final EventLoop loop;
    private final Placement placement;
    private final LoopTimer retry;
    private final Set<Integer> warnedNodes = new HashSet<>();
    private @Nullable Cpg cpg;
    private @Nullable CpgSession session;
    private @Nullable Listener listener;

    PlacementGroup(EventLoop loop, Placement placement) {
        this.loop = loop;
        this.placement = placement;
        retry = loop.newTimer(this::recover);
    }

    /** Joins through this service, or leaves the group if it is null. */
    void use(@Nullable Cpg next) {
        if (!Objects.equals(next, cpg)) {
            cpg = next;
            leave();
            recover();
        }
    }

    void send(Report report) {
        if (session != null) {
            session.send(report.encode(), failure -> loop.tryExecute(() -> retryAfter(failure.toString())));
        }
    }

    private void retryAfter(String failure) {
        LOG.debug("The supervisors' process group is unavailable: {}", failure);
        retry.start(RETRY_NANOS);
    }

    private void recover() {
        if (session != null) {
            placement.resend();
        } else if (cpg != null) {
            try {
                listener = new Listener();
                session = cpg.join(InternalGroup.SUPERVISORS.groupName(), listener, loop::tryExecute);
            } catch (CorosyncException e) {
                retryAfter(e.toString());
            }
        }
    }

    private void leave() {
        CpgSession ended = session;
        session = null;
        listener = null;
        placement.groupChanged(Set.of(), Set.of());
        if (ended != null) {
            ended.close();
        }
    }

    private static boolean isService(GroupMember member) {
        return member.processId() >= MIN_SERVICE_PROCESS_ID;
    }

    private static Set<Integer> nodeIds(Stream<GroupMember> members) {
        return members.filter(PlacementGroup::isService)
                .map(GroupMember::nodeId)
                .collect(Collectors.toSet());
    }

    /** Handles the events of one session, until that session is replaced. */
    private final class Listener implements InternalGroupListener {
        private Set<Integer> members = Set.of();

        @Override
        public void delivered(GroupMember sender, ByteBuffer message) {
            if (!equals(listener) || !isService(sender)) {
                return;
            }
            try {
                placement.delivered(sender.nodeId(), Report.decode(message));
            } catch (IOException e) {
                if (warnedNodes.add(sender.nodeId())) {
                    LOG.error(
                            "No singleton can start, because the report of node {} is unreadable ({}). Run the same release on all nodes.",
                            Integer.toUnsignedString(sender.nodeId()),
                            e.toString());
                }
                placement.unreadable(sender.nodeId());
            }
        }

        @Override
        public void membershipChanged(GroupChange change) {
            Set<Integer> now = nodeIds(change.members().stream());
            Set<Integer> joined = nodeIds(change.joined().stream().map(GroupChange.Changed::member));
            if (equals(listener) && !(now.equals(members) && joined.isEmpty())) {
                members = now;
                placement.groupChanged(now, joined);
            }
        }

        @Override
        public void sessionEnded(String reason) {
            if (equals(listener)) {
                leave();
                retryAfter(reason);
            }
        }
    }
}
