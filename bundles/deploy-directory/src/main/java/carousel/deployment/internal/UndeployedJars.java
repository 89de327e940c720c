package carousel.deployment.internal;

import carousel.api.internal.diagnosis.Problem;
import carousel.text.Printable;
import java.io.File;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;
import org.jspecify.annotations.Nullable;
import org.osgi.framework.Bundle;

/** Reports the jars that have not become a bundle. Thread-safe. */
final class UndeployedJars {
    private record Seen(
            long modifiedMillis, String rejection, @Nullable Bundle bundle) {}

    private final Map<File, Seen> jars = new ConcurrentSkipListMap<>();

    /** Records why a jar is rejected, and returns whether that is news. */
    boolean rejected(File jar, String reason) {
        Seen seen = new Seen(jar.lastModified(), reason, null);
        return !seen.equals(jars.put(jar, seen));
    }

    void deployed(File jar, Bundle bundle) {
        jars.put(jar, new Seen(jar.lastModified(), "its bundle was uninstalled", bundle));
    }

    void forget(File jar) {
        jars.remove(jar);
    }

    /** Returns a problem for each unchanged jar without a bundle. It reads the disk. */
    List<Problem> problems() {
        List<Problem> problems = new ArrayList<>();
        jars.forEach((jar, seen) -> {
            Bundle bundle = seen.bundle();
            if ((bundle == null || bundle.getState() == Bundle.UNINSTALLED)
                    && jar.exists()
                    && jar.lastModified() == seen.modifiedMillis()) {
                problems.add(new Problem(
                        Problem.Severity.WARNING,
                        "bundle_rejected",
                        Printable.of(jar.getName()),
                        Printable.of(jar + " is not deployed: " + seen.rejection() + "."),
                        "Replace or delete that file."));
            }
        });
        return problems;
    }
}
