package carousel.shell.internal.coordinator;

import carousel.api.internal.VoterGroup;
import carousel.api.internal.diagnosis.Problem;
import carousel.text.Printable;
import carousel.text.command.CommandFailure;
import java.lang.management.ManagementFactory;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.management.InstanceNotFoundException;
import javax.management.JMException;
import javax.management.JMRuntimeException;
import javax.management.MBeanServer;
import javax.management.MBeanServerFactory;
import javax.management.MalformedObjectNameException;
import javax.management.ObjectName;
import javax.management.openmbean.CompositeData;
import org.jspecify.annotations.Nullable;

/** A client of the bean that {@code carousel.blocks.internal.jmx.CoordinatorMXBean} defines. */
record ManagedCoordinator(ObjectName name) {
    /** Returns the open coordinators of this JVM, ordered by group and index. */
    static List<ManagedCoordinator> all() {
        // Creating the server loads several hundred classes, which a node without coordinators does not need.
        if (MBeanServerFactory.findMBeanServer(null).isEmpty()) {
            return List.of();
        }
        try {
            return server().queryNames(new ObjectName("carousel:type=Coordinator,group=*,index=*"), null).stream()
                    .map(ManagedCoordinator::new)
                    .sorted(Comparator.comparing(ManagedCoordinator::group)
                            .thenComparingLong(ManagedCoordinator::index))
                    .toList();
        } catch (MalformedObjectNameException e) {
            throw new IllegalStateException(e);
        }
    }

    private static MBeanServer server() {
        return ManagementFactory.getPlatformMBeanServer();
    }

    String group() {
        return ObjectName.unquote(name.getKeyProperty("group"));
    }

    long index() {
        return Long.parseLong(name.getKeyProperty("index"));
    }

    long nodeId() throws CommandFailure {
        return attribute("NodeId", Long.class);
    }

    /** Returns the problem of a coordinator that serves no operations. A closed one has none. */
    Optional<Problem> problem() {
        return status().filter(status -> !List.of("AVAILABLE", "CLOSED").contains(status.get("state")))
                .map(status -> new Problem(
                        status.get("state").equals("JOINING") ? Problem.Severity.WARNING : Problem.Severity.CRITICAL,
                        "coordinator_down",
                        index() == 1 ? group() : group() + " " + index(),
                        Printable.of("The locks and maps of the group \"" + group() + "\" are unavailable ("
                                + status.get("state") + "). " + status.get("reason")),
                        "Run \"carousel coordinator\" on that node for details."));
    }

    /** Returns the voters as this coordinator sees them, if it is available. */
    Optional<VoterGroup> voterGroup() {
        return status().filter(status -> status.get("state").equals("AVAILABLE"))
                .map(status -> new VoterGroup(
                        Printable.of(group()),
                        ((Long[]) status.get("voters")).length,
                        Stream.of((Long[]) status.get("reachableVoters"))
                                .map(Long::intValue)
                                .collect(Collectors.toUnmodifiableSet())));
    }

    private Optional<CompositeData> status() {
        try {
            return Optional.of((CompositeData) server().getAttribute(name, "Status"));
        } catch (InstanceNotFoundException closed) {
            return Optional.empty();
        } catch (JMException e) {
            throw new IllegalStateException(e);
        }
    }

    <T> T attribute(String attribute, Class<T> type) throws CommandFailure {
        try {
            return type.cast(server().getAttribute(name, attribute));
        } catch (JMException | JMRuntimeException e) {
            throw failure(e);
        }
    }

    /** Calls an operation that has a result. */
    <T> T call(Class<T> type, String operation, Object... arguments) throws CommandFailure {
        return type.cast(Objects.requireNonNull(invoke(operation, arguments)));
    }

    /** Calls an operation. Each argument is a {@code Long} or a {@code String}. */
    @Nullable
    Object invoke(String operation, Object... arguments) throws CommandFailure {
        String[] types = Stream.of(arguments)
                .map(argument -> argument instanceof Long ? "long" : String.class.getName())
                .toArray(String[]::new);
        try {
            return server().invoke(name, operation, arguments, types);
        } catch (JMException | JMRuntimeException e) {
            throw failure(e);
        }
    }

    private static CommandFailure failure(Exception wrapper) {
        if (wrapper instanceof InstanceNotFoundException) {
            return new CommandFailure("The coordinator has been closed.");
        }
        Throwable cause = Objects.requireNonNullElse(wrapper.getCause(), wrapper);
        return new CommandFailure(Printable.of(Objects.requireNonNullElse(cause.getMessage(), cause.toString())));
    }
}
