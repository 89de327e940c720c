package carousel.shell.internal.bundle;

import carousel.shell.internal.command.Builtin;
import carousel.shell.internal.command.Invocation;
import carousel.text.Printable;
import carousel.text.command.CommandFailure;
import carousel.text.command.CommandLine;
import carousel.text.json.Json;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.osgi.framework.Bundle;
import org.osgi.framework.ServiceReference;
import org.osgi.framework.startlevel.BundleStartLevel;
import org.osgi.framework.wiring.BundleCapability;
import org.osgi.framework.wiring.BundleWire;
import org.osgi.framework.wiring.BundleWiring;

/** Adds help, checks and JSON to the commands of Felix for wiring, start levels and files. */
public record FelixCommands(Bundles bundles) {
    private static final String INSPECT = """
            Shows the packages, services and other capabilities that bundles provide or use.

            Usage:
              felix:inspect DIRECTION NAMESPACE [BUNDLE...]

            DIRECTION is capability or requirement, and may be shortened. NAMESPACE is service, or a
            namespace such as osgi.wiring.package, and may contain *.

            Options:
              --json  Print JSON.

            Examples:
              inspect capability service carousel.engine
              inspect requirement osgi.wiring.package carousel.shell""";

    private static final String BUNDLE_LEVEL = """
            Shows or sets the start level of bundles.

            Usage:
              felix:bundlelevel BUNDLE...

            With -s or -i, the first argument is the new level.

            Options:
              -s, --setlevel    Set the level of the bundles.
              -i, --setinitial  Set the level of bundles that are installed later.
              --json            Print JSON.

            Examples:
              bundlelevel carousel.engine
              bundlelevel -s 30 com.example.orders
              bundlelevel -i 30""";

    private static final String FRAMEWORK_LEVEL = """
            Shows or sets the framework's start level.

            Usage:
              felix:frameworklevel [--json]
              felix:frameworklevel NUMBER

            A lower level stops the bundles above it, which can include this shell and the node.

            Options:
              --json  Print JSON.

            Examples:
              frameworklevel""";

    private static final String LS = """
            Lists files.

            Usage:
              ls [FILE]

            Options:
              --json  Print JSON.

            Examples:
              ls /etc/corosync
              ls '*.jar'""";

    private record CapabilityJson(String namespace, String provider, Object attributes) {}

    public List<Builtin> builtins() {
        return List.of(
                new Builtin("felix:inspect inspect", INSPECT, this::inspect),
                new Builtin("felix:bundlelevel bundlelevel", BUNDLE_LEVEL, this::bundleLevel),
                new Builtin("felix:frameworklevel frameworklevel", FRAMEWORK_LEVEL, this::frameworkLevel),
                new Builtin("ls shell:ls felix:ls", LS, FelixCommands::listFiles));
    }

    private @Nullable Object inspect(Invocation call) throws Exception {
        boolean isProvided = "capability".startsWith(call.operand(0));
        if (!isProvided && !"requirement".startsWith(call.operand(0))) {
            throw call.line()
                    .usageError("unexpected argument \"" + call.operand(0) + "\", expected capability|requirement");
        }
        List<Bundle> selected =
                bundles.select(call.operands().subList(2, call.operands().size()));
        if (!call.line().isJson()) {
            return call.delegate(
                    "felix:inspect",
                    Stream.concat(call.operands().stream().limit(2), selected.stream())
                            .toList());
        }
        Predicate<String> namespaces = Pattern.compile(
                        Pattern.quote(call.operand(1)).replace("*", "\\E.*\\Q"))
                .asMatchPredicate();
        return Bundles.json(
                selected,
                isProvided ? "capabilities" : "requirements",
                bundle -> capabilities(bundle, isProvided, namespaces));
    }

    /** Returns the capabilities and services that a bundle provides, or those of other bundles that it uses. */
    private static List<CapabilityJson> capabilities(Bundle bundle, boolean isProvided, Predicate<String> namespaces) {
        List<CapabilityJson> found = new ArrayList<>();
        BundleWiring wiring = bundle.adapt(BundleWiring.class);
        if (wiring != null) {
            Stream<BundleCapability> wired = isProvided
                    ? wiring.getCapabilities(null).stream()
                    : wiring.getRequiredWires(null).stream().map(BundleWire::getCapability);
            wired.filter(capability -> namespaces.test(capability.getNamespace()))
                    .forEach(capability -> found.add(json(
                            capability.getNamespace(),
                            capability.getRevision().getBundle(),
                            capability.getAttributes())));
        }
        ServiceReference<?>[] services = isProvided ? bundle.getRegisteredServices() : bundle.getServicesInUse();
        if (services != null && namespaces.test("service")) {
            Stream.of(services)
                    .forEach(service -> found.add(json("service", service.getBundle(), service.getProperties())));
        }
        return found;
    }

    private static CapabilityJson json(String namespace, @Nullable Bundle provider, Object attributes) {
        return new CapabilityJson(namespace, provider == null ? "" : Bundles.name(provider), JsonValues.of(attributes));
    }

    private @Nullable Object bundleLevel(Invocation call) throws CommandFailure, InterruptedException {
        CommandLine line = call.line();
        if (!line.has("-s") && !line.has("-i")) {
            List<Bundle> selected = bundles.select(call.operands());
            return line.isJson()
                    ? Bundles.json(selected)
                    : selected.stream()
                            .map(bundle -> bundle + " is level " + Bundles.level(bundle))
                            .collect(Collectors.joining("\n"));
        }
        List<String> names = call.operands().subList(1, call.operands().size());
        if (line.has("-s") == line.has("-i") || line.has("-i") != names.isEmpty()) {
            throw line.usageError("expected -s with a level and bundles, or -i with a level");
        }
        int level = level(call);
        if (names.isEmpty()) {
            bundles.levels().setInitialBundleStartLevel(level);
        } else {
            List<Bundle> selected = bundles.select(names);
            if (level > bundles.levels().getStartLevel()) {
                new ClientWarning(bundles).announceStop(call, selected);
            }
            selected.forEach(bundle -> bundle.adapt(BundleStartLevel.class).setStartLevel(level));
        }
        return null;
    }

    private @Nullable Object frameworkLevel(Invocation call) throws CommandFailure, InterruptedException {
        if (call.operands().isEmpty()) {
            int level = bundles.levels().getStartLevel();
            return call.line().isJson() ? Json.text(Map.of("start_level", level)) : "Level is " + level;
        }
        int level = level(call);
        List<Bundle> stopped = bundles.all().stream()
                .filter(bundle -> Bundles.level(bundle) > level)
                .toList();
        new ClientWarning(bundles).announceStop(call, stopped);
        bundles.levels().setStartLevel(level);
        return null;
    }

    private static int level(Invocation call) throws CommandFailure {
        return (int) call.line().parseNumber("the level", call.operand(0), 1, Integer.MAX_VALUE);
    }

    private static Object listFiles(Invocation call) throws Exception {
        String pattern =
                call.file(call.optionalOperand(0).orElse("")).normalize().toString();
        Object files = pattern.contains("*") || Files.exists(Path.of(pattern))
                ? call.delegate("felix:ls", List.of(pattern))
                : null;
        if (!(files instanceof Object[] found) || (found.length == 0 && !Files.isDirectory(Path.of(pattern)))) {
            throw new CommandFailure("No file matches " + Printable.of(pattern) + ".");
        }
        Arrays.sort(found);
        return call.line().isJson() ? Json.text(Map.of("files", JsonValues.of(found))) : found;
    }
}
