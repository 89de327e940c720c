package carousel.service.satellite.internal;

import carousel.api.cpg.GroupChange.Reason;
import carousel.satellite.link.Frame;
import carousel.satellite.link.LinkSecurity.Standing;
import carousel.service.satellite.internal.config.Satellite;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Gradually replaces the connections that were made with earlier credentials of either end. A connection stays in use
 * until both ends have accepted its replacement. Use it on the event loop only.
 */
final class Renewals {
    static final int MAX_STARTS_PER_POLL = 16;

    private static final int RETRY_POLLS = 10;
    private static final int TIMEOUT_POLLS = 15;

    private enum Step {
        CONNECTING,
        /** The satellite has not responded to {@link Frame.Replacement} yet. */
        ASKING,
        /** This has no timeout, because the switch waits for the connection's backlog. */
        SWITCHING,
        /** The replacement has the old socket now. */
        SWITCHED
    }

    private static final class Attempt {
        final SatelliteConnection member;
        final SatelliteConnection replacement;
        Step step = Step.CONNECTING;
        int polls;

        Attempt(SatelliteConnection member, SatelliteConnection replacement) {
            this.member = member;
            this.replacement = replacement;
        }
    }

    private final int nodeId;
    private final Function<Satellite, SatelliteConnection> factory;
    private final Dialler dialler;
    private final ConnectionLog log;

    /** The connections to replace, each with the poll at which its next attempt is due. They take turns. */
    private final Map<SatelliteConnection, Long> outdated = new LinkedHashMap<>();

    private final Map<Integer, Attempt> attempts = new HashMap<>();
    private long polls;

    Renewals(int nodeId, Function<Satellite, SatelliteConnection> factory, Dialler dialler, ConnectionLog log) {
        this.nodeId = nodeId;
        this.factory = factory;
        this.dialler = dialler;
        this.log = log;
    }

    /** Closes the connections whose satellites are no longer trusted, and schedules those that are outdated. */
    void credentialsChanged(Collection<SatelliteConnection> connections) {
        for (Attempt attempt : List.copyOf(attempts.values())) {
            if (attempt.step != Step.SWITCHED && dialler.standing(attempt.replacement) == Standing.WITHDRAWN) {
                end(attempt);
            }
        }
        outdated.replaceAll((member, duePoll) -> polls);
        List.copyOf(connections).forEach(this::review);
    }

    /** Checks one connection against the current credentials. */
    void review(SatelliteConnection connection) {
        switch (dialler.standing(connection)) {
            case WITHDRAWN ->
                connection.close(
                        Reason.LEAVE,
                        connection.isMember()
                                ? "the parent no longer trusts the satellite's key, secret or authority"
                                : "the parent's key or certificates changed");
            case OUTDATED -> add(connection);
            case CURRENT -> {}
        }
    }

    void add(SatelliteConnection connection) {
        outdated.putIfAbsent(connection, polls);
    }

    /** Returns the number of connections that still have to be replaced. */
    int remaining() {
        return outdated.size();
    }

    /** Advances the time by one second, and starts further attempts. */
    void poll() {
        polls++;
        List.copyOf(attempts.values()).forEach(this::check);
        outdated.keySet().removeIf(connection -> !connection.isWanted());
        long connecting = attempts.values().stream()
                .filter(attempt -> attempt.step == Step.CONNECTING)
                .count();
        outdated.entrySet().stream()
                .filter(entry -> entry.getValue() <= polls)
                .map(Map.Entry::getKey)
                .filter(member -> member.isMember()
                        && !attempts.containsKey(member.satellite().nodeId()))
                .filter(member -> dialler.isResolved(member.satellite(), null))
                .limit(MAX_STARTS_PER_POLL - connecting)
                .toList()
                .forEach(this::start);
    }

    private void start(SatelliteConnection member) {
        outdated.remove(member);
        outdated.put(member, polls + RETRY_POLLS);
        SatelliteConnection replacement = factory.apply(member.satellite());
        replacement.standBy();
        attempts.put(member.satellite().nodeId(), new Attempt(member, replacement));
        dialler.connect(replacement);
    }

    private void check(Attempt attempt) {
        attempt.polls++;
        if (!attempt.member.isMember() || (attempt.step != Step.SWITCHING && attempt.polls > TIMEOUT_POLLS)) {
            end(attempt);
        }
    }

    private void end(Attempt attempt) {
        attempts.remove(attempt.member.satellite().nodeId());
        attempt.replacement.close(Reason.LEAVE, "the connection is no longer needed");
    }

    private @Nullable Attempt attemptOf(SatelliteConnection replacement) {
        Attempt attempt = attempts.get(replacement.satellite().nodeId());
        return attempt != null && attempt.replacement.equals(replacement) ? attempt : null;
    }

    void standingBy(SatelliteConnection connection) {
        Attempt attempt = attemptOf(connection);
        if (attempt != null) {
            attempt.polls = 0;
            attempt.step = Step.ASKING;
            connection.ask(new Frame.Replacement(nodeId, connection.satellite().nodeId()));
        }
    }

    void responded(SatelliteConnection connection) {
        Attempt attempt = attemptOf(connection);
        if (attempt != null && attempt.step == Step.ASKING && attempt.member.isMember()) {
            attempt.step = Step.SWITCHING;
            attempt.member.switchTo(connection);
        }
    }

    /** Finishes an attempt. The satellite closes the old socket, or else the attempt's timeout does. */
    void switched(SatelliteConnection member) {
        Attempt attempt = attempts.get(member.satellite().nodeId());
        if (attempt != null) {
            attempt.step = Step.SWITCHED;
            attempt.polls = 0;
        }
        outdated.remove(member);
        review(member); // the credentials may have changed again
    }

    void lost(SatelliteConnection connection, String reason) {
        Attempt attempt = attemptOf(connection);
        if (attempt != null) {
            attempts.remove(connection.satellite().nodeId());
            if (attempt.step != Step.SWITCHED && !connection.hasAuthenticationFailed()) {
                log.connectFailed(connection.satellite(), reason);
            }
        }
    }

    void close() {
        List.copyOf(attempts.values()).forEach(this::end);
    }
}
