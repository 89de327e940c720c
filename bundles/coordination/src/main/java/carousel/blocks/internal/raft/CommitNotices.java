package carousel.blocks.internal.raft;

import carousel.api.cpg.GroupMember;
import carousel.blocks.internal.raft.RaftPeers.Peer;
import carousel.blocks.internal.raft.log.Payload.Command;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/**
 * Tells the followers the leader's commit index when datagrams are in use, because only the leader then receives all
 * acknowledgements. Each append carries that index too, so under load most notices are unnecessary and are saved.
 */
final class CommitNotices {
    /**
     * The number of consecutive commands of one process that makes a series. Members that take turns, as with a lock,
     * wait for each other's commits, so their notices are never delayed. A hand-over ends a series for the same reason.
     */
    private static final int SERIES_COMMANDS = 4;

    /** A follower can apply this many entries during a sync. Applying many more at once would delay the next one. */
    private static final int MAX_UNANNOUNCED_ENTRIES = 32;

    private final Consensus consensus;
    private final DirectAcks directAcks;

    /** The index of each process's last command. Its application waits for the result, so its notice never waits. */
    private final Map<Long, Long> lastCommands = new HashMap<>();

    private long seriesProcess;
    private int seriesCommands;
    private long announcedIndex;
    private long announcedMillis;
    private long seenIndex;
    private long seenMillis;

    /** The commit index whose notice has waited long enough. */
    private long dueIndex;

    private boolean isScheduled;

    CommitNotices(Consensus consensus, DirectAcks directAcks) {
        this.consensus = consensus;
        this.directAcks = directAcks;
    }

    void appended(Command command) {
        long process = command.id().process();
        boolean isInSeries = process == seriesProcess
                && !consensus.applier().isHandOver(command.bytes())
                && consensus.environment().monotonicMillis() - seenMillis < RaftOutbox.DEFERRAL_MILLIS;
        seriesCommands = isInSeries ? Math.min(seriesCommands + 1, SERIES_COMMANDS) : 1;
        seriesProcess = process;
        if (process != consensus.process()) {
            lastCommands.put(process, consensus.log().lastIndex());
        }
    }

    /** Returns the process that is writing a series of commands, or 0. */
    long seriesProcess() {
        return seriesCommands < SERIES_COMMANDS ? 0 : seriesProcess;
    }

    /**
     * Returns the commit index for an append to all followers. During a series of the leader's own commands, no follower
     * waits for a result. They then learn of several commits at once, so applying them rarely competes with a sync.
     */
    long announceWithAppend() {
        if (seriesProcess() != consensus.process()
                || consensus.commitIndex() - announcedIndex >= MAX_UNANNOUNCED_ENTRIES
                || seenMillis - announcedMillis >= RaftOutbox.DEFERRAL_MILLIS) {
            announce();
        }
        return announcedIndex;
    }

    private void announce() {
        announcedIndex = consensus.commitIndex();
        announcedMillis = seenMillis;
    }

    void flush() {
        long commitIndex = consensus.commitIndex();
        boolean isNeeded = announcedIndex < commitIndex;
        boolean isDue = seriesProcess() == 0 || announcedIndex < dueIndex;
        if (commitIndex > seenIndex) {
            seenMillis = consensus.environment().monotonicMillis();
            seenIndex = commitIndex;
            if (isNeeded && !isDue && !lastCommands.isEmpty()) {
                send(peer -> lastCommands.containsKey(peer.process()));
            }
            lastCommands.values().removeIf(index -> index <= commitIndex);
        }
        if (isNeeded && isDue) {
            send(peer -> peer.process() != consensus.process());
            announce();
        } else if (isNeeded && !isScheduled) {
            isScheduled = true;
            consensus.schedule(RaftOutbox.DEFERRAL_MILLIS, () -> {
                isScheduled = false;
                dueIndex = commitIndex;
            });
        }
    }

    /** A lost notice delays a follower until the next append or the reply to its next heartbeat. */
    private void send(Predicate<Peer> recipients) {
        List<GroupMember> addresses = new ArrayList<>();
        consensus
                .peers()
                .matching(recipients.and(peer -> !directAcks.letsCommit(peer)))
                .forEach(peer -> addresses.add(peer.address()));
        consensus.route().sendOnce(addresses, consensus.commitPoint());
    }
}
