package carousel.shell.internal.bundle;

import carousel.replacement.prediction.ConnectedClient;
import carousel.replacement.prediction.StopImpact;
import carousel.shell.internal.command.Invocation;
import carousel.text.Printable;
import carousel.text.command.Caller;
import carousel.text.command.CommandFailure;
import carousel.text.command.ToolOutput;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.StringJoiner;
import java.util.TreeSet;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import java.util.stream.Collectors;
import org.osgi.framework.Bundle;

/** Warns of the C clients and the links that the node loses when bundles stop, before a command stops them. */
record ClientWarning(Bundles bundles) {
    private static final int MAX_NAMES = 20;

    /**
     * Prints the warning for bundles that stay stopped, if there is one. The interactive shell then asks its user.
     * Scripts continue, even on a terminal.
     *
     * @throws CommandFailure if the user declines
     */
    void announceStop(Invocation call, Collection<Bundle> stopped) throws CommandFailure, InterruptedException {
        announce(call, of(stopped, true));
    }

    /** Warns like {@link #announceStop}, but only of clients, because the links return with their providers. */
    void announceRestart(Invocation call, Collection<Bundle> restarted) throws CommandFailure, InterruptedException {
        announce(call, of(restarted, false));
    }

    private static void announce(Invocation call, Optional<String> warning)
            throws CommandFailure, InterruptedException {
        if (warning.isPresent()) {
            ToolOutput.ofCommand().error("Warning: " + warning.get());
            Caller caller = new Caller(call.session()::get);
            if (caller.isInteractiveShell() && !caller.confirm("Continue?")) {
                throw new CommandFailure("Nothing was changed.");
            }
        }
    }

    /** Returns the warning. The check calls other bundles' services, whose failure must not prevent their stop. */
    Optional<String> of(Collection<Bundle> stopped, boolean staysStopped) throws InterruptedException {
        StringJoiner warning = new StringJoiner(" ");
        try {
            StopImpact impact = new StopImpact(bundles.context(), stopped);
            if (staysStopped) {
                impact.lostConnectivity()
                        .ifPresent(loss -> warning.add("The node loses " + loss + ", and can leave the ring."));
            }
            describe(impact.disconnectedClients()).ifPresent(warning::add);
        } catch (ExecutionException | TimeoutException | RuntimeException | LinkageError e) {
            warning.add(
                    "This may disconnect C clients or links. The node cannot list them: " + Printable.of(e.toString()));
        }
        return warning.length() == 0 ? Optional.empty() : Optional.of(warning.toString());
    }

    /** Returns the warning for clients that are disconnected, or nothing if there are none. */
    static Optional<String> describe(List<ConnectedClient> disconnected) {
        SortedSet<String> clients = new TreeSet<>();
        disconnected.forEach(
                client -> clients.add((Printable.of(client.name()) + " (PID " + client.processId() + ")").strip()));
        if (clients.isEmpty()) {
            return Optional.empty();
        }
        boolean hasPacemaker = clients.stream().anyMatch(client -> client.startsWith("pacemaker"));
        return Optional.of("This disconnects these C clients: "
                + clients.stream().limit(MAX_NAMES).collect(Collectors.joining(", "))
                + (clients.size() > MAX_NAMES ? " and " + (clients.size() - MAX_NAMES) + " more." : ".")
                + (hasPacemaker ? " Pacemaker then exits, and the node may be fenced." : ""));
    }
}
