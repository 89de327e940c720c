package carousel.distributor;

import aQute.bnd.osgi.Processor;
import aQute.bnd.osgi.repository.ResourcesRepository;
import aQute.bnd.osgi.resource.ResourceBuilder;
import aQute.bnd.osgi.resource.ResourceUtils;
import aQute.bnd.service.resource.SupportingResource;
import aQute.lib.utf8properties.UTF8Properties;
import biz.aQute.resolve.BndResolver;
import biz.aQute.resolve.ResolveProcess;
import biz.aQute.resolve.ResolverLogger;
import carousel.text.TextFile;
import java.io.File;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.osgi.resource.Resource;
import org.osgi.service.resolver.ResolutionException;

/** Selects the bundles that a bndrun file requires, with bnd's resolver. */
final class BundleResolver {
    private static final int MAX_RUN_FILE_BYTES = 1 << 20;

    /** Matches the instructions that affect the selection, and the names of the user's macros. */
    private static final Pattern KNOWN_KEY = Pattern.compile(
            "-(run(requires|blacklist|systempackages|providedcapabilities)|resolve)(\\..*)?|(?!run)\\w[\\w.]*");

    private final Map<Resource, Path> candidates = new LinkedHashMap<>();

    /** The candidates, and the resources that describe the parts of multi-release jars. */
    private final List<Resource> resources = new ArrayList<>();

    /** Creates a resolver that chooses among these jars. It ignores those that are not bundles. */
    BundleResolver(Collection<Path> jars) throws IOException {
        for (Path jar : jars) {
            ResourceBuilder builder = new ResourceBuilder();
            try {
                if (builder.addFile(jar.toFile(), jar.toUri())) {
                    SupportingResource bundle = builder.build();
                    candidates.put(bundle, jar);
                    resources.addAll(bundle.all());
                }
            } catch (Exception e) { // bndlib declares Exception.
                throw new IOException("cannot read " + jar + ": " + e.getMessage(), e);
            }
        }
    }

    /**
     * Returns the jars of the required bundles and of their dependencies, without the framework.
     *
     * @param base the settings that all distributions share
     * @param required jars that the distribution needs in addition to the file's requirements
     * @throws IllegalArgumentException if the file is invalid or cannot be resolved; the message explains why
     */
    List<Path> resolve(Path base, Path run, Collection<Path> required) throws IOException {
        try (Processor shared = new Processor();
                Processor settings = new Processor(shared);
                ResolverLogger logger = new ResolverLogger()) {
            shared.setProperties(base.toFile());
            read(run, settings);
            settings.setProperty("-runrequires.dependencies", requirementsFor(required));
            settings.addBasicPlugin(new ResourcesRepository(resources));
            try {
                Set<Resource> selected = new ResolveProcess()
                        .resolveRequired(settings, null, settings, new BndResolver(logger), List.of(), logger)
                        .keySet();
                return candidates.entrySet().stream()
                        .filter(candidate -> selected.contains(candidate.getKey()))
                        .map(Map.Entry::getValue)
                        .toList();
            } catch (ResolutionException e) {
                List<String> reasons =
                        ExplainCommand.explain(settings, resources, "the platform or the dependencies of pom.xml");
                // Maven would append the message of a cause, which is the resolver's long report.
                throw new IllegalArgumentException(run + " cannot be resolved: "
                        + (reasons.isEmpty() ? ResolveProcess.format(e, false) : String.join("; ", reasons)));
            }
        }
    }

    private static void read(Path run, Processor settings) throws IOException {
        if (!Files.isRegularFile(run)) {
            throw new IllegalArgumentException(run + " does not exist");
        }
        String text;
        try {
            text = TextFile.read(run, MAX_RUN_FILE_BYTES);
        } catch (FileSystemException e) {
            throw new IllegalArgumentException(e.getMessage(), e);
        }
        File directory = run.toAbsolutePath().resolveSibling("").toFile();
        UTF8Properties instructions = new UTF8Properties();
        instructions.load(text, run.toFile(), settings);
        settings.setProperties(directory, instructions.replaceHere(directory));
        if (!settings.isOk()) {
            throw new IllegalArgumentException(run + " is invalid: " + String.join("; ", settings.getErrors()));
        }
        // A misspelt instruction would otherwise give a distribution without that feature.
        for (Object key : settings.getProperties().keySet()) {
            if (!KNOWN_KEY.matcher(key.toString()).matches()) {
                throw new IllegalArgumentException(run + " has the unsupported instruction \""
                        + key.toString().replaceAll("[^ -~]", "?")
                        + "\". Use -runrequires.NAME");
            }
        }
        if (settings.getProperties().keySet().stream()
                .noneMatch(key -> key.toString().startsWith("-runrequires"))) {
            throw new IllegalArgumentException(run + " has no -runrequires, so the distribution would have no engine");
        }
    }

    private String requirementsFor(Collection<Path> jars) {
        List<Path> others = new ArrayList<>(jars);
        others.removeAll(candidates.values());
        if (!others.isEmpty()) {
            throw new IllegalArgumentException(FileTree.fileName(others.get(0))
                    + " is not an OSGi bundle. Embed it in the bundle that needs it, or give it the scope test");
        }
        return candidates.entrySet().stream()
                .filter(candidate -> jars.contains(candidate.getValue()))
                .map(candidate -> {
                    String version = ResourceUtils.getIdentityVersion(candidate.getKey());
                    return "bnd.identity;id='" + ResourceUtils.getIdentity(candidate.getKey()) + "';version='["
                            + version + "," + version + "]'";
                })
                .collect(Collectors.joining(","));
    }
}
