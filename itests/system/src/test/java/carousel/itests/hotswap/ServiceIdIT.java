package carousel.itests.hotswap;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.itests.fixture.Await;
import carousel.itests.fixture.NodeProcess;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.jar.JarEntry;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Custom services can use the ids of the built-in local services, but not the id of another custom service. */
class ServiceIdIT {
    private static final Path FULL = Path.of(System.getProperty("full.dir"));
    private static final List<Integer> IDS = List.of(8, 33, 34);
    private static final String CONFIGURATION = """
            system {
              sched_rr: no
            }
            totem {
              version: 2
              cluster_name: ids
            }
            nodelist {
              node {
                name: one
                nodeid: 1
                ring0_addr: 127.0.0.1
              }
            }
            """;
    private static final String SOURCE = """
            import carousel.api.service.*;
            import org.osgi.framework.*;

            public class Own implements BundleActivator, ClusterService {
                public void start(BundleContext context) { context.registerService(ClusterService.class, this, null); }
                public void stop(BundleContext context) {}
                public int id() { return ID; }
                public String name() { return "own" + ID; }
                public void attach(ServiceContext context) {}
                public void detach() {}
                public void deliver(int function, int sender, java.nio.ByteBuffer message) {}
                public void syncInit(java.util.List<Integer> old, java.util.List<Integer> all, carousel.api.totem.RingId ring) {}
                public boolean syncProcess() { return true; }
                public void syncActivate() {}
                public void syncAbort() {}
                public void synchronised() {}
                public void sendQueueAvailable() {}
            }
            """;

    @TempDir
    Path directory;

    private void writeBundle(String name, int id, Path deploy) throws Exception {
        Path source = Files.writeString(
                directory.resolve("Own.java"), "package own;\n" + SOURCE.replaceAll("\\bID\\b", Integer.toString(id)));
        int status = ToolProvider.getSystemJavaCompiler().run(null, null, null, "-proc:none", source.toString());
        assertEquals(0, status);
        Manifest manifest = new Manifest();
        manifest.getMainAttributes().putValue("Manifest-Version", "1.0");
        manifest.getMainAttributes().putValue("Bundle-ManifestVersion", "2");
        manifest.getMainAttributes().putValue("Bundle-SymbolicName", name);
        manifest.getMainAttributes().putValue("Bundle-Activator", "own.Own");
        manifest.getMainAttributes()
                .putValue("Import-Package", "org.osgi.framework,carousel.api.service,carousel.api.totem");
        try (OutputStream file = Files.newOutputStream(deploy.resolve(name + ".jar"));
                JarOutputStream jar = new JarOutputStream(file, manifest)) {
            jar.putNextEntry(new JarEntry("own/Own.class"));
            Files.copy(directory.resolve("Own.class"), jar);
        }
    }

    private NodeProcess start(Path configuration, Path deploy) throws Exception {
        return new NodeProcess(
                FULL,
                directory.resolve("node"),
                List.of(),
                "--deploy",
                deploy.toString(),
                "-c",
                configuration.toString(),
                "--node",
                "one");
    }

    @Test
    void rejectsASecondServiceWithOneIdThatWasCopiedWhileTheNodeWasStopped() throws Exception {
        Path deploy = Files.createDirectory(directory.resolve("deploy"));
        Path configuration = Files.writeString(directory.resolve("corosync.conf"), CONFIGURATION);
        writeBundle("own.working", 8, deploy);
        NodeProcess node = start(configuration, deploy);
        try {
            awaitOnlyTheWorkingService(node);
            node.stop();
            writeBundle("own.late", 8, deploy);
            node.restart();
            awaitOnlyTheWorkingService(node);
            node.stop();
            node.restart();
            awaitOnlyTheWorkingService(node);
        } finally {
            node.close();
        }
    }

    private static void awaitOnlyTheWorkingService(NodeProcess node) throws Exception {
        node.awaitMembers(1);
        Await.untilAsserted("only the first bundle is installed", () -> {
            String bundles = node.shell("bundle:list");
            assertTrue(bundles.contains("own.working") && !bundles.contains("own.late"), bundles);
            String services = node.shell("services");
            assertTrue(services.lines().anyMatch(row -> row.matches(" *8 +own8 .*  attached .*")), services);
        });
    }

    @Test
    void usersServicesRunNextToBuiltInOnes() throws Exception {
        Path deploy = Files.createDirectory(directory.resolve("deploy"));
        for (int id : IDS) {
            writeBundle("own" + id, id, deploy);
        }
        Path configuration = Files.writeString(directory.resolve("corosync.conf"), CONFIGURATION);
        NodeProcess node = start(configuration, deploy);
        try {
            List<String> names = List.of("own8", "own33", "own34", "satellite", "maglev", "nozzle");
            Await.untilAsserted("all services are attached", () -> {
                String services = node.shell("services");
                for (String name : names) {
                    assertTrue(
                            services.lines().anyMatch(row -> row.matches(" *\\d+ +" + name + " .*  attached .*")),
                            services);
                }
            });
            node.awaitMembers(1);
        } finally {
            node.close();
        }
    }
}
