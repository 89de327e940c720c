package carousel.incremental;

import java.util.List;
import java.util.Objects;
import org.apache.maven.plugin.MojoExecution;

/** The groups into which the steps of a module's build are divided. */
enum Stage {
    /** Everything up to the phase {@code package} that does not concern tests. */
    PRODUCT,
    TEST_CLASSES,
    /** The tests and the formatter's check, which run for every selected module. */
    CHECKS,
    /** The later phases and the goals on the command line, which always run. */
    OTHER;

    static Stage of(MojoExecution step) {
        if (List.of("maven-surefire-plugin", "maven-failsafe-plugin", "spotless-maven-plugin")
                .contains(step.getArtifactId())) {
            return CHECKS;
        }
        // This goal changes only the model in memory.
        if (step.getGoal().equals("addPluginArtifactMetadata")) {
            return OTHER;
        }
        return switch (Objects.requireNonNullElse(step.getLifecyclePhase(), "")) {
            case "validate",
                    "initialize",
                    "generate-sources",
                    "process-sources",
                    "generate-resources",
                    "process-resources",
                    "compile",
                    "process-classes",
                    "prepare-package",
                    "package" -> PRODUCT;
            case "generate-test-sources",
                    "process-test-sources",
                    "generate-test-resources",
                    "process-test-resources",
                    "test-compile",
                    "process-test-classes" -> TEST_CLASSES;
            default -> OTHER;
        };
    }

    List<MojoExecution> stepsOf(List<MojoExecution> plan) {
        return plan.stream().filter(step -> of(step) == this).toList();
    }
}
