package carousel.sample.map.internal;

import carousel.sample.map.ReplicatedMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Collectors;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;

/** The shell command {@code carousel:map}. */
@Component(
        service = MapCommand.class,
        property = {"osgi.command.scope=carousel", "osgi.command.function=map"})
public final class MapCommand {
    private static final long TIMEOUT_SECONDS = 30;

    private static final String USAGE = """
            carousel:map                 lists all keys and values
            carousel:map get KEY         prints one value
            carousel:map put KEY VALUE   sets a key on all nodes, and waits until this node has applied it
            carousel:map remove KEY      removes a key on all nodes, and waits in the same way""";

    private final ReplicatedMap map;

    @Activate
    public MapCommand(@Reference ReplicatedMap map) {
        this.map = map;
    }

    /** Runs the command and returns its output. */
    public String map(String[] arguments) throws InterruptedException {
        String subcommand = arguments.length == 0 ? "list" : arguments[0];
        return switch (subcommand + " " + arguments.length) {
            case "list 0", "list 1" ->
                map.snapshot().entrySet().stream()
                        .map(entry -> entry.getKey() + " = " + entry.getValue())
                        .collect(Collectors.joining("\n"));
            case "get 2" ->
                map.get(arguments[1])
                        .orElseThrow(() -> new IllegalArgumentException("There is no key \"" + arguments[1] + "\"."));
            case "put 3" -> await(map.put(arguments[1], arguments[2]));
            case "remove 2" -> await(map.remove(arguments[1]));
            case "--help 1", "-h 1" -> USAGE;
            default -> throw new IllegalArgumentException("Invalid arguments. Usage:\n" + USAGE);
        };
    }

    private static String await(CompletableFuture<Void> change) throws InterruptedException {
        try {
            change.get(TIMEOUT_SECONDS, TimeUnit.SECONDS);
            return "done";
        } catch (ExecutionException e) {
            throw new IllegalStateException(e.getCause().getMessage(), e.getCause());
        } catch (TimeoutException e) {
            throw new IllegalStateException(
                    "The change was not applied within " + TIMEOUT_SECONDS + " s. It may still be applied.", e);
        }
    }
}
