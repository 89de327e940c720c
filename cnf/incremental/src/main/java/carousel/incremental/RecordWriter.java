package carousel.incremental;

import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.apache.maven.execution.MojoExecutionEvent;
import org.apache.maven.execution.MojoExecutionListener;
import org.apache.maven.plugin.MojoExecution;
import org.apache.maven.plugin.MojoExecutionException;
import org.apache.maven.project.MavenProject;

/** Writes the record of a stage when its last step has succeeded, so that a failing test causes no new build. */
public final class RecordWriter implements MojoExecutionListener {
    private static final Map<MojoExecution, BuildRecord> RECORDS_BY_LAST_STEP = new ConcurrentHashMap<>();

    static void writeAfter(MojoExecution step, BuildRecord record) {
        RECORDS_BY_LAST_STEP.put(step, record);
    }

    /** Returns a line {@code TYPE:CLASSIFIER:PATH} for each artifact. */
    private static Stream<String> artifacts(MavenProject project) {
        Path directory = project.getBasedir().toPath();
        return Stream.concat(Stream.of(project.getArtifact()), project.getAttachedArtifacts().stream())
                .filter(artifact -> artifact.getFile() != null)
                .map(artifact -> String.join(
                        ":",
                        artifact.getType(),
                        Objects.toString(artifact.getClassifier(), ""),
                        directory.relativize(artifact.getFile().toPath()).toString()));
    }

    @Override
    public void afterMojoExecutionSuccess(MojoExecutionEvent event) throws MojoExecutionException {
        BuildRecord record = RECORDS_BY_LAST_STEP.remove(event.getExecution());
        if (record != null) {
            try {
                // After an edit during the build, it is unknown which version the steps have read.
                long startMillis = ManagementFactory.getRuntimeMXBean().getStartTime();
                if (!new ModuleFiles(event.getProject()).isEditedSince(startMillis)) {
                    record.write(artifacts(event.getProject()));
                }
            } catch (IOException e) {
                throw new MojoExecutionException("Cannot write " + record.file(), e);
            }
        }
    }

    @Override
    public void beforeMojoExecution(MojoExecutionEvent event) {}

    @Override
    public void afterExecutionFailure(MojoExecutionEvent event) {}
}
