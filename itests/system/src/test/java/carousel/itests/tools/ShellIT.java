package carousel.itests.tools;

import static org.junit.jupiter.api.Assertions.assertAll;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.itests.fixture.Await;
import carousel.itests.fixture.JoinSecret;
import carousel.itests.fixture.NodeProcess;
import carousel.itests.fixture.ProgramRun;
import carousel.itests.fixture.ShellConnection;
import carousel.itests.fixture.SingleNodeCluster;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.jar.JarEntry;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/** Tests the shell of a node of the distribution {@code full}, with all its commands. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class ShellIT {
    private static final Path DISTRIBUTION = Path.of(System.getProperty("full.dir"));

    /** The commands that only change something or transform text. Every other command must print JSON. */
    private static final Pattern NOT_A_QUERY =
            Pattern.compile("reload|kill|shutdown|keygen|incident|undeploy|log:set|scr:(en|dis)able"
                    + "|bundle:(start|stop|restart|install|update|uninstall|resolve|refresh)"
                    + "|grep|sort|head|tail|cat|wc|echo|each|eval|cd|osgi:(add|remove)command");

    private static final Map<String, String> QUERY_ARGUMENTS = Map.ofEntries(
            Map.entry("cfgtool", "-s"),
            Map.entry("cluster", "status"),
            Map.entry("watch", "--count 1"),
            Map.entry("on", "all ring"),
            Map.entry("log:tail", "| head -n 1"),
            Map.entry("bundle:which", "carousel.shell carousel.api.cpg.Cpg"),
            Map.entry("felix:bundlelevel", "carousel.engine"),
            Map.entry("felix:inspect", "requirement '*' carousel.engine"),
            Map.entry("scr:info", "carousel.engine.internal.NodeComponent"),
            Map.entry("cm:getConfiguration", "example"),
            Map.entry("cm:getFactoryConfiguration", "example.pool one"),
            Map.entry("cm:createFactoryConfiguration", "example.pool"));

    private Path directory;
    private NodeProcess node;

    @BeforeAll
    void start(@TempDir Path temporary) throws Exception {
        directory = temporary;
        Path file = directory.resolve("corosync.conf");
        SingleNodeCluster.configure(directory, """
                maglev {
                  pool {
                    web {
                      backends: 127.0.0.9
                    }
                  }
                }
                satellites {
                  edge {
                    nodeid: 1001
                    address: 127.0.0.9
                  }
                }
                """);
        Path key = Files.writeString(directory.resolve("key"), "k".repeat(128));
        Files.setPosixFilePermissions(key, PosixFilePermissions.fromString("rw-------"));
        Files.writeString(
                file,
                JoinSecret.addTo(Files.readString(file), directory).replace("totem {", "totem {\nkeyfile: " + key));
        node = new NodeProcess(
                DISTRIBUTION, directory.resolve("home"), List.of(), "--node", "one", "-c", file.toString());
        node.awaitMembers(1);
        output("keygen -k administration.key");
        Files.writeString(
                directory.resolve("home/etc/carousel.administration.cfg"),
                "key=" + directory.resolve("administration.key"));
        Await.untilAsserted("the features start", () -> output("maglev; on all ring; console; satellites"));
    }

    @AfterAll
    void stop() throws InterruptedException {
        node.close();
    }

    private ShellConnection.Result run(String line) throws IOException {
        try (ShellConnection shell = new ShellConnection(node.state())) {
            return shell.execute("tool_directory='" + directory + "'; " + line);
        }
    }

    private String output(String line) throws IOException {
        ShellConnection.Result result = run(line);
        assertEquals(0, result.status(), line + ": " + result);
        return result.output();
    }

    private void prints(String line, String part) throws IOException {
        String output = output(line);
        assertTrue(output.contains(part), line + ": " + output);
    }

    private void fails(String line, String part) throws IOException {
        ShellConnection.Result result = run(line);
        assertTrue(result.status() == 1 && result.errors().contains(part), line + ": " + result);
    }

    /** Returns the summaries that {@code help} prints, by command. */
    private Map<String, String> commands() throws IOException {
        Map<String, String> commands = new TreeMap<>();
        Pattern.compile("(?m)^([\\w:-]+) *(.*)$")
                .matcher(output("help"))
                .results()
                .forEach(row -> commands.put(row.group(1), row.group(2)));
        assertTrue(
                commands.keySet().containsAll(List.of("ring", "maglev", "satellites", "console", "on", "grep")),
                commands::toString);
        return commands;
    }

    @Test
    void everyCommandHasHelpAndRejectsBadUsage() throws Exception {
        assertAll(commands().entrySet().stream().map(command -> () -> {
            String name = command.getKey();
            String help = output(name + " --help");
            assertTrue(command.getValue().matches("[A-Z].{10,90}\\."), command::toString);
            assertTrue(help.startsWith(command.getValue() + "\n\nUsage:\n  " + name), help);
            assertTrue(help.contains("\nExamples:\n"), help);
            assertEquals(help, output(name + " -h"));
            assertEquals(help, output("help " + name));
            if (!name.equals("echo")) {
                fails(name + " --no-such-option", "unrecognized option '--no-such-option'");
            }
        }));
    }

    @Test
    void everyQueryPrintsJson() throws Exception {
        List<String> check = new ArrayList<>(List.of(
                "python3",
                "-c",
                "import json, sys\nfor name in sys.argv[1:]: print(name); json.load(open(name, 'rb')).keys()"));
        assertAll(commands().keySet().stream()
                .filter(NOT_A_QUERY.asMatchPredicate().negate())
                .filter(name -> !name.equals("coordinator")) // This node has none. SatelliteLocksIT checks its JSON.
                .map(name -> () -> {
                    ShellConnection.Result result = run(name + " --json " + QUERY_ARGUMENTS.getOrDefault(name, ""));
                    // The node's satellite does not exist, which is a fault.
                    assertEquals(name.equals("doctor") ? 2 : 0, result.status(), name + ": " + result);
                    String json = result.output();
                    check.add(Files.writeString(directory.resolve(name + ".json"), json)
                            .toString());
                }));
        ProgramRun parsed = ProgramRun.of(directory, check);
        assertEquals(0, parsed.status(), parsed::toString);
    }

    @Test
    void bundleCommandsAcceptNames() throws Exception {
        prints("felix:stop carousel.service.cfg; list service.cfg", "Resolved");
        prints("diag carousel.service.cfg", "It was stopped");
        prints("felix:start carousel.service.cfg; lb | grep service.cfg", "Active");
        prints("bundle:restart carousel.service.cfg; diag carousel.service.cfg", "No problem found.");
        prints("diag carousel.shell", "No problem found.");
        prints("headers carousel.knet | grep SymbolicName", "carousel.knet");
        prints("scr:list carousel.engine", "NodeComponent");
        prints("inspect cap service carousel.service.cpg", "carousel.api.cpg.Cpg");
    }

    @Test
    void failuresHaveAStatusAndAReason() throws Exception {
        fails("coordinator --json", "No bundle on this node has opened a coordinator.");
        fails("felix:stop 999", "There is no bundle \"999\"");
        fails("stop carousel.knet ipc", "Did you mean carousel.ipc?");
        fails("felix:install missing.jar", "No such file or directory");
        fails("felix:update carousel.knet file:/nonexistent.jar", "No such file or directory");
        fails("update carousel.knet corosync.conf", "Not a jar file");
        fails("which carousel.knet no.Such", "cannot load the class no.Such");
        fails("scr:enable nosuch", "There is no component");
        fails("scr:info nosuch", "nosuch");
        fails("ls nosuch", "nosuch");
        fails("kill", "missing argument, expected NODE;");
        prints("list carousel.knet", "Active");
    }

    /** Writes a bundle without classes. The entry {@code components.xml} has the given content. */
    private void bundle(String name, String headers, String components) throws IOException {
        String manifest = "Manifest-Version: 1.0\nBundle-ManifestVersion: 2\nBundle-SymbolicName: " + name + "\n"
                + headers + "\n";
        try (JarOutputStream jar = new JarOutputStream(
                Files.newOutputStream(directory.resolve(name + ".jar")),
                new Manifest(new ByteArrayInputStream(manifest.getBytes(StandardCharsets.UTF_8))))) {
            jar.putNextEntry(new JarEntry("components.xml"));
            jar.write(components.getBytes(StandardCharsets.UTF_8));
        }
    }

    @Test
    void diagExplainsWhyABundleDoesNotStart() throws Exception {
        bundle("library", "Export-Package: library\nImport-Package: absent;version=\"[1,2)\"", "");
        bundle("user", "Import-Package: library", "");
        bundle("broken", "Bundle-Activator: no.Activator", "");
        prints("install library.jar user.jar broken.jar", "Bundle IDs: ");
        prints("diag library", "the package absent from version 1.0.0 to below 2.0.0, which no bundle provides");
        fails("start user", "the package library from library, which cannot be resolved either");
        fails("resolve user", "Cannot resolve user");
        fails("start broken", "no.Activator");
        prints("diag broken", "no.Activator");

        bundle("library", "Export-Package: library", "");
        prints("update library library.jar; start user; diag user", "No problem found.");
        fails("uninstall library; refresh", "Not running after the refresh: user");
        output("uninstall user broken"); // The other tests share the node.
    }

    @Test
    void diagExplainsWhyAComponentDoesNotRun() throws Exception {
        bundle("parts", "Service-Component: components.xml", """
                <all xmlns:scr="http://www.osgi.org/xmlns/scr/v1.3.0">
                  <scr:component name="lonely">
                    <implementation class="java.lang.Object"/>
                    <reference name="cpg" interface="carousel.api.cpg.Cpg" target="(colour=red)"/>
                  </scr:component>
                  <scr:component name="bare" configuration-policy="require">
                    <implementation class="java.lang.Object"/>
                  </scr:component>
                  <scr:component name="failing" activate="missing">
                    <implementation class="java.lang.Object"/>
                  </scr:component>
                </all>""");
        fails("install --start parts.jar", "its component failing failed");
        prints(
                "diag parts",
                "lonely waits for the service carousel.api.cpg.Cpg (colour=red) from carousel.service.cpg");
        prints("diag parts", "bare waits for the configuration bare");
        prints("diag parts", "failing failed to activate");
        prints("scr:disable lonely; diag parts", "lonely is disabled");
        output("uninstall parts");
    }

    @Test
    void logSetEnablesDebugLinesUntilAReload() throws Exception {
        output("log:set debug MAIN");
        Await.untilAsserted("a debug line appears", () -> prints("log:display MAIN", "A shell connection was closed"));
        prints("reload; log:get MAIN | tail -1", "MAIN       info");
    }

    private ProgramRun carousel(String command, String... arguments) throws Exception {
        List<String> words = new ArrayList<>(
                List.of(DISTRIBUTION.resolve("bin/carousel").toString(), command, "--state=" + node.state()));
        words.addAll(List.of(arguments));
        return ProgramRun.of(directory, words);
    }

    @Test
    void carouselRunsTheCommandsOfAnInstalledBundle() throws Exception {
        Files.copy(DISTRIBUTION.resolve("samples/savings.jar"), directory.resolve("my savings.jar"));
        ProgramRun installed = carousel("bundle:install", "--start", "my savings.jar");
        assertEquals(0, installed.status(), installed::toString);
        try {
            Await.untilAsserted("the account is ready", () -> output("balance"));
            assertEquals(new ProgramRun(0, output("balance"), ""), carousel("balance"));
            assertEquals(2, carousel("ring; ring").status());
        } finally {
            output("uninstall carousel.sample.savings");
        }
    }
}
