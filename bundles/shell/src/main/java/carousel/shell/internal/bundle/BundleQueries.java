package carousel.shell.internal.bundle;

import carousel.shell.internal.command.Builtin;
import carousel.shell.internal.command.Invocation;
import carousel.shell.internal.command.Services;
import carousel.text.Printable;
import carousel.text.TextTable;
import carousel.text.command.CommandFailure;
import carousel.text.json.Json;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.osgi.framework.Bundle;
import org.osgi.framework.FrameworkUtil;

/** The commands that show bundles. */
public record BundleQueries(Bundles bundles, Services services) {
    private static final String LIST = """
            Lists the bundles and their states.

            Usage:
              bundle:list [OPTIONS] [BUNDLE]

            BUNDLE may be a part of a name.

            Options:
              -l, --location       Show locations instead of names.
              -s, --symbolic-name  Show symbolic names (default).
              --json               Print JSON.

            Examples:
              bundle:list crypto
              bundle:list | grep -v Active""";

    private static final String LB = """
            Lists the bundles in Felix's format.

            Usage:
              felix:lb [OPTIONS] [BUNDLE]

            BUNDLE may be a part of a name.

            Options:
              -l, --location        Show locations.
              -s, --symbolicname    Show symbolic names.
              -u, --updatelocation  Show update locations.
              --json                Print JSON.

            Examples:
              lb -s | grep ipc""";

    private static final String DIAG = """
            Explains why bundles or their components are not running.

            Usage:
              bundle:diag [BUNDLE...]

            Without BUNDLE, it checks all bundles. An optional feature that is not configured is listed too.

            Options:
              --json  Print JSON.

            Examples:
              bundle:diag carousel.ipc""";

    private static final String HEADERS = """
            Shows the manifest headers of bundles.

            Usage:
              bundle:headers [BUNDLE...]

            Options:
              --json  Print JSON.

            Examples:
              bundle:headers carousel.api | grep Export""";

    private static final String WHICH = """
            Shows from where a bundle loads a class.

            Usage:
              bundle:which BUNDLE CLASS

            Options:
              --json  Print JSON.

            Examples:
              bundle:which carousel.shell carousel.api.cpg.Cpg""";

    private record Origin(@Json.Name("class") String className, String loadedFrom) {}

    public List<Builtin> builtins() {
        return List.of(
                new Builtin("bundle:list list", LIST, this::list),
                new Builtin("felix:lb lb", LB, this::felixList),
                new Builtin("bundle:diag diag", DIAG, this::diagnose),
                new Builtin("bundle:headers headers felix:headers", HEADERS, this::headers),
                new Builtin("bundle:which which felix:which", WHICH, this::which));
    }

    private List<Bundle> matching(Invocation call) throws CommandFailure {
        String text = call.optionalOperand(0).orElse("");
        List<Bundle> found = text.matches("[0-9]+") ? List.of() : bundles.containing(text);
        return found.isEmpty() ? List.of(bundles.require(text)) : found;
    }

    private String list(Invocation call) throws CommandFailure {
        if (call.line().isJson()) {
            return Bundles.json(matching(call));
        }
        boolean showsLocation = call.line().has("-l");
        TextTable table = new TextTable("ID", "STATE", "LEVEL", "VERSION", showsLocation ? "LOCATION" : "NAME");
        for (Bundle bundle : matching(call)) {
            table.row(
                    bundle.getBundleId(),
                    Bundles.state(bundle),
                    Bundles.level(bundle),
                    bundle.getVersion(),
                    showsLocation ? bundle.getLocation() : Bundles.name(bundle));
        }
        return table.toString();
    }

    private @Nullable Object felixList(Invocation call) throws Exception {
        List<String> arguments = new ArrayList<>(
                Stream.of("-l", "-s", "-u").filter(call.line()::has).toList());
        if (arguments.size() > 1) {
            throw call.line().usageError("expected only one of -l, -s and -u");
        }
        List<Bundle> found = bundles.containing(call.optionalOperand(0).orElse(""));
        if (found.isEmpty()) {
            throw new CommandFailure("No bundle has \"" + Printable.of(call.operand(0)) + "\" in its name.");
        }
        arguments.addAll(call.operands());
        return call.line().isJson() ? Bundles.json(found) : call.delegate("felix:lb", arguments);
    }

    private String diagnose(Invocation call) throws CommandFailure {
        BundleDiagnosis diagnosis = new BundleDiagnosis(bundles, services);
        Map<Bundle, List<String>> found = new LinkedHashMap<>();
        List<String> lines = new ArrayList<>();
        List<String> onDemand = new ArrayList<>();
        for (Bundle bundle : bundles.select(call.operands())) {
            List<String> problems = diagnosis.problems(bundle);
            if (problems.isEmpty() && call.operands().isEmpty()) {
                continue;
            }
            found.put(bundle, problems);
            if (call.operands().isEmpty() && problems.equals(List.of(BundleDiagnosis.ON_DEMAND))) {
                onDemand.add(Bundles.name(bundle));
            } else {
                lines.add(Bundles.title(bundle) + ": " + Bundles.state(bundle));
                lines.add("  " + (problems.isEmpty() ? "No problem found." : String.join("\n  ", problems)));
            }
        }
        if (call.line().isJson()) {
            return Bundles.json(List.copyOf(found.keySet()), "problems", found::get);
        }
        if (!onDemand.isEmpty()) {
            lines.add("Bundles that start on demand and are not running:\n  " + String.join("\n  ", onDemand));
        }
        return lines.isEmpty() ? "No problem found." : String.join("\n", lines);
    }

    private @Nullable Object headers(Invocation call) throws Exception {
        List<Bundle> selected = bundles.select(call.operands());
        return call.line().isJson()
                ? Bundles.json(selected, "headers", bundle -> JsonValues.of(bundle.getHeaders()))
                : call.delegate("felix:headers", selected);
    }

    private String which(Invocation call) throws CommandFailure {
        Bundle bundle = bundles.require(call.operand(0));
        try {
            Class<?> type = bundle.loadClass(call.operand(1));
            String source = Objects.toString(
                    FrameworkUtil.getBundle(type), Objects.toString(type.getClassLoader(), "boot class loader"));
            return call.line().isJson() ? Json.text(new Origin(type.getName(), source)) : "Loaded from: " + source;
        } catch (ClassNotFoundException | LinkageError e) {
            throw new CommandFailure(
                    Bundles.name(bundle) + " cannot load the class " + Printable.of(call.operand(1)) + ".");
        }
    }
}
