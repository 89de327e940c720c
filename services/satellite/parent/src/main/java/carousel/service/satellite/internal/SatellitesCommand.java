package carousel.service.satellite.internal;

import carousel.service.satellite.internal.RosterMessage.Kind;
import java.util.List;
import java.util.StringJoiner;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import org.apache.felix.service.command.Descriptor;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.ConfigurationPolicy;
import org.osgi.service.component.annotations.Reference;

/** The shell command {@code carousel:satellites}. */
@Component(
        configurationPolicy = ConfigurationPolicy.IGNORE,
        service = SatellitesCommand.class,
        property = {"osgi.command.scope=carousel", "osgi.command.function=satellites"})
public final class SatellitesCommand {
    private static final String USAGE = """
            usage: satellites [standby | move SATELLITE PARENT | drain PARENT | resume PARENT | spread]
            Lists the satellites and their parents, or reassigns satellites. SATELLITE and PARENT are node ids.""";
    private static final long TIMEOUT_SECONDS = 5;

    private final ParentComponent component;

    @Activate
    public SatellitesCommand(@Reference ParentComponent component) {
        this.component = component;
    }

    @Descriptor(USAGE)
    public String satellites(@Descriptor("sub-command and node ids") String... arguments) throws InterruptedException {
        if (arguments.length == 0) {
            return queryOnLoop(SatellitesCommand::list);
        }
        if (List.of(arguments).equals(List.of("standby"))) {
            return queryOnLoop(Connections::standbySummary);
        }
        RosterMessage request = request(List.of(arguments));
        return queryOnLoop(connections -> {
            connections.submit(request);
            return "request sent to the parents";
        });
    }

    private static RosterMessage request(List<String> arguments) {
        try {
            int first = arguments.size() > 1 ? Integer.parseInt(arguments.get(1)) : 0;
            if (arguments.size() == 3 && arguments.get(0).equals("move")) {
                return RosterMessage.of(Kind.MOVE, Integer.parseInt(arguments.get(2)), List.of(first));
            }
            if (arguments.size() == 2 && arguments.get(0).equals("drain")) {
                return RosterMessage.of(Kind.DRAIN, first, List.of());
            }
            if (arguments.size() == 2 && arguments.get(0).equals("resume")) {
                return RosterMessage.of(Kind.RESUME, first, List.of());
            }
            if (arguments.equals(List.of("spread"))) {
                return RosterMessage.of(Kind.SPREAD, 0, List.of());
            }
        } catch (NumberFormatException e) {
            // reported as a usage error below
        }
        throw new IllegalArgumentException(USAGE);
    }

    private static String list(Connections connections) {
        StringJoiner lines = new StringJoiner("\n").setEmptyValue("there are no satellites");
        connections
                .assignments()
                .forEach((satellite, parent) ->
                        lines.add(satellite + (parent == 0 ? " has no parent" : " parent " + parent)));
        return lines.toString();
    }

    private Connections connections() {
        Connections connections = component.service().connections();
        if (connections == null) {
            throw new IllegalStateException("This node is not a parent: its corosync.conf has no usable satellites"
                    + " section. See the log for details.");
        }
        return connections;
    }

    private String queryOnLoop(Function<Connections, String> query) throws InterruptedException {
        try {
            return CompletableFuture.supplyAsync(() -> query.apply(connections()), component.loop())
                    .get(TIMEOUT_SECONDS, TimeUnit.SECONDS);
        } catch (ExecutionException e) {
            if (e.getCause() instanceof RuntimeException failure) {
                throw failure;
            }
            throw new IllegalStateException("The command failed: " + e.getCause(), e);
        } catch (TimeoutException e) {
            throw new IllegalStateException("The node did not respond within " + TIMEOUT_SECONDS + " s.", e);
        }
    }
}
