package carousel.service.satellite.internal;

import carousel.service.satellite.internal.RosterMessage.Kind;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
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
    private static final String USAGE =
            "usage: satellites [standby | move SATELLITE PARENT | drain PARENT | resume PARENT | spread]; all are node ids";
    private static final long PATIENCE_SECONDS = 5;

    private final SatelliteComponent component;

    @Activate
    public SatellitesCommand(@Reference SatelliteComponent component) {
        this.component = component;
    }

    /**
     * Lists the satellites with their parents or the standby connections, or requests a move, drain, resume or spread.
     */
    public String satellites(String... words) throws InterruptedException {
        if (words.length == 0) {
            return ask(SatellitesCommand::list);
        }
        if (List.of(words).equals(List.of("standby"))) {
            return ask(Connections::standbys);
        }
        RosterMessage request = request(List.of(words));
        return ask(connections -> {
            connections.ask(request);
            return "the parents are told";
        });
    }

    private static RosterMessage request(List<String> words) {
        try {
            int first = words.size() > 1 ? Integer.parseInt(words.get(1)) : 0;
            if (words.size() == 3 && words.get(0).equals("move")) {
                return RosterMessage.of(Kind.MOVE, Integer.parseInt(words.get(2)), List.of(first));
            }
            if (words.size() == 2 && words.get(0).equals("drain")) {
                return RosterMessage.of(Kind.DRAIN, first, List.of());
            }
            if (words.size() == 2 && words.get(0).equals("resume")) {
                return RosterMessage.of(Kind.RESUME, first, List.of());
            }
            if (words.equals(List.of("spread"))) {
                return RosterMessage.of(Kind.SPREAD, 0, List.of());
            }
        } catch (NumberFormatException e) {
            // reported as a usage error below
        }
        throw new IllegalArgumentException(USAGE);
    }

    private static String list(Connections connections) {
        StringBuilder text = new StringBuilder();
        connections
                .whoIsWhose()
                .forEach((satellite, parent) -> text.append(text.length() == 0 ? "" : "\n")
                        .append(satellite)
                        .append(parent == 0 ? " has no parent" : " parent " + parent));
        return text.length() == 0 ? "there are no satellites" : text.toString();
    }

    private String ask(Function<Connections, String> question) throws InterruptedException {
        try {
            return CompletableFuture.supplyAsync(
                            () -> {
                                Connections connections = component.service().connections();
                                if (connections == null) {
                                    throw new IllegalStateException(
                                            "This node is no parent: its corosync.conf has no section satellites that it can use; its log says more.");
                                }
                                return question.apply(connections);
                            },
                            component.loop())
                    .get(PATIENCE_SECONDS, TimeUnit.SECONDS);
        } catch (ExecutionException e) {
            if (e.getCause() instanceof RuntimeException refusal) {
                throw refusal;
            }
            throw new IllegalStateException("The node does not answer.", e);
        } catch (TimeoutException e) {
            throw new IllegalStateException("The node does not answer.", e);
        }
    }
}
