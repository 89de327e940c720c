package carousel.incremental;

import java.io.File;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import javax.inject.Inject;
import org.apache.maven.execution.MavenSession;
import org.apache.maven.execution.ProjectExecutionEvent;
import org.apache.maven.execution.ProjectExecutionListener;
import org.apache.maven.lifecycle.LifecycleExecutionException;
import org.apache.maven.plugin.MojoExecution;
import org.apache.maven.project.MavenProject;
import org.apache.maven.project.MavenProjectHelper;
import org.slf4j.LoggerFactory;

/**
 * Removes the steps whose results exist from each module's build.
 *
 * <p>Invariant: a stage is skipped only if it has once succeeded with the same sources, dependencies and steps,
 * and its outputs have not changed since. Otherwise it starts without any earlier output.
 *
 * <p>{@code -Dcarousel.tested=DIRECTORY,...} selects the modules whose tests are compiled and run. The default is all
 * modules. With {@code -Dcarousel.lint}, the selected modules are always compiled.
 */
public final class IncrementalBuild implements ProjectExecutionListener {
    /** These goals write absolute paths, so their results do not work in a copy of the checkout. */
    private static final List<String> GOALS_WITH_PATHS = List.of("build-classpath", "index");

    private final MavenProjectHelper projectHelper;
    private final Map<MavenProject, String> exports = new ConcurrentHashMap<>();

    @Inject
    public IncrementalBuild(MavenProjectHelper projectHelper) {
        this.projectHelper = projectHelper;
    }

    @Override
    public void beforeProjectLifecycleExecution(ProjectExecutionEvent event) throws LifecycleExecutionException {
        if (!Collections.disjoint(event.getSession().getGoals(), List.of("clean", "compile", "test-compile", "test"))) {
            throw new LifecycleExecutionException("cnf/maven needs the phase package or a later one; use plain mvn");
        }
        List<MojoExecution> plan = event.getExecutionPlan();
        try {
            List<MojoExecution> needed = neededSteps(event.getSession(), new ModuleFiles(event.getProject()), plan);
            plan.clear();
            plan.addAll(needed);
        } catch (IOException e) {
            throw new LifecycleExecutionException("Cannot check the earlier build of " + event.getProject(), e);
        }
    }

    private List<MojoExecution> neededSteps(MavenSession session, ModuleFiles module, List<MojoExecution> plan)
            throws IOException {
        List<MojoExecution> needed = new ArrayList<>();
        boolean isSelected = isSelected(session, module);
        boolean isLinted =
                isSelected && module.hasClasses() && session.getUserProperties().containsKey("carousel.lint");

        List<MojoExecution> steps = Stage.PRODUCT.stepsOf(plan);
        String inputs = inputs(module.sources() + dependencies(session, module), steps, module);
        BuildRecord product = new BuildRecord(module.target().resolve("build-record"), inputs, module.outputs());
        if (!isLinted && product.isCurrent()) {
            attach(module, product.artifacts());
        } else {
            schedule(product, steps, needed, module.project().getArtifactId());
            // A node may run in the target directory of a distribution.
            if (module.hasClasses()) {
                ModuleFiles.delete(module.target());
            }
        }

        if (isSelected) {
            steps = Stage.TEST_CLASSES.stepsOf(plan);
            inputs = inputs(inputs + module.testSources(), steps, module);
            BuildRecord tests = new BuildRecord(module.target().resolve("test-record"), inputs, module.testOutputs());
            if (!tests.isCurrent()) {
                schedule(
                        tests, steps, needed, "the tests of " + module.project().getArtifactId());
            }
        }
        for (MojoExecution step : plan) {
            if (Stage.of(step) == Stage.OTHER || (isSelected && Stage.of(step) == Stage.CHECKS)) {
                needed.add(step);
            }
        }
        return needed;
    }

    private static boolean isSelected(MavenSession session, ModuleFiles module) {
        if (Boolean.getBoolean("maven.test.skip")) {
            return false;
        }
        String selection = session.getUserProperties().getProperty("carousel.tested");
        return selection == null
                || Stream.of(selection.split(","))
                        .map(ModuleFiles.ROOT::resolve)
                        .anyMatch(module.directory()::equals);
    }

    private String dependencies(MavenSession session, ModuleFiles module) throws IOException {
        TreeSet<String> fingerprints = new TreeSet<>();
        for (MavenProject upstream : session.getProjectDependencyGraph().getUpstreamProjects(module.project(), true)) {
            if (!exports.containsKey(upstream)) {
                exports.put(upstream, new ModuleFiles(upstream).exports());
            }
            // The linters do not change the classes.
            if (!upstream.getArtifactId().equals("carousel.compiler")) {
                fingerprints.add(exports.get(upstream));
            }
        }
        // An imported BOM is not part of the graph, but its versions are in the model.
        return fingerprints + " "
                + new TreeSet<>(module.project().getManagedVersionMap().values());
    }

    private static String inputs(String sources, List<MojoExecution> steps, ModuleFiles module) {
        Fingerprint fingerprint = new Fingerprint();
        fingerprint.add(sources);
        for (MojoExecution step : steps) {
            fingerprint.add(step.toString());
            if (GOALS_WITH_PATHS.contains(step.getGoal())) {
                fingerprint.add(module.directory().toString());
            }
        }
        return fingerprint.toString();
    }

    private static void schedule(BuildRecord record, List<MojoExecution> steps, List<MojoExecution> needed, String name)
            throws IOException {
        if (!steps.isEmpty()) {
            // ./carousel shows these lines as its progress.
            LoggerFactory.getLogger(IncrementalBuild.class).info("Out of date: {}", name);
            record.discard();
            needed.addAll(steps);
            RecordWriter.writeAfter(steps.get(steps.size() - 1), record);
        }
    }

    /** Gives Maven the artifacts that the skipped steps would have reported. */
    private void attach(ModuleFiles module, List<String> artifacts) {
        for (String line : artifacts) {
            String[] fields = line.split(":", 3);
            File file = module.directory().resolve(fields[2]).toFile();
            if (fields[0].equals(module.project().getArtifact().getType()) && fields[1].isEmpty()) {
                module.project().getArtifact().setFile(file);
            } else {
                projectHelper.attachArtifact(module.project(), fields[0], fields[1].isEmpty() ? null : fields[1], file);
            }
        }
    }

    @Override
    public void beforeProjectExecution(ProjectExecutionEvent event) {}

    @Override
    public void afterProjectExecutionSuccess(ProjectExecutionEvent event) {}

    @Override
    public void afterProjectExecutionFailure(ProjectExecutionEvent event) {}
}
