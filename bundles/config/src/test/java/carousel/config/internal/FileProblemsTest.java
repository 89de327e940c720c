package carousel.config.internal;

import static carousel.config.internal.Verdicts.NODES;
import static carousel.config.internal.Verdicts.totem;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import carousel.api.config.ClusterConfiguration;
import carousel.api.internal.NodeNames;
import carousel.api.internal.ServiceReport;
import carousel.api.internal.diagnosis.Problem;
import carousel.api.internal.maintenance.MaintenanceState;
import carousel.api.node.Node;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.osgi.framework.BundleContext;

@Timeout(60)
class FileProblemsTest {
    private static final ServiceReport.Query QUERY =
            new ServiceReport.Query(1, NodeNames.NONE, Collections.emptySortedMap(), MaintenanceState.NONE, false);

    private static <T> T returning(Class<T> type, Object result) {
        return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, (_, _, _) -> result));
    }

    /** A named pipe without a writer blocks its reader, as a hung disk does. */
    @Test
    void queryHasNoResultWhileTheFileCannotBeRead(@TempDir Path directory) throws Exception {
        ReaderFixture files = new ReaderFixture(directory);
        ClusterConfiguration running = files.read(totem("cluster_name: a") + NODES);
        FileProblems problems = new FileProblems(
                returning(BundleContext.class, "true"),
                returning(Node.class, CompletableFuture.completedFuture(running)),
                () -> "launcher");
        assertEquals(List.of(), problems.report(QUERY).get().own());

        Files.delete(files.file());
        assertEquals(
                0, new ProcessBuilder("mkfifo", files.file().toString()).start().waitFor());
        CompletableFuture<ServiceReport> report = problems.report(QUERY);
        try {
            assertThrows(TimeoutException.class, () -> report.get(2, TimeUnit.SECONDS));
        } finally {
            Files.writeString(files.file(), "totem {\n");
        }
        assertEquals(
                List.of("file_not_loaded"),
                report.get().own().stream().map(Problem::kind).toList());
    }
}
