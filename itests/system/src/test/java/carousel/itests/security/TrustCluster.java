package carousel.itests.security;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.itests.fixture.Await;
import carousel.itests.fixture.NamespaceRing;
import carousel.itests.fixture.NodeProcess;
import carousel.itests.fixture.ProgramRun;
import carousel.itests.fixture.traffic.RawMember;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * A node with all internal groups and one actor of each kind around it. Node 1 is a Corosync daemon, node 2 runs the
 * distribution {@code full}, and satellite 1001 has a join secret instead of the cluster key.
 */
final class TrustCluster {
    static final int NODE = 2;
    static final int SATELLITE_ID = 1001;

    private static final int DAEMON = 1;
    private static final int SATELLITE_SLOT = 3;
    private static final String USER_ID = "4321";

    /** A column of the table of rights. */
    enum Actor {
        RING_MEMBER("Ring member"),
        SATELLITE("Satellite"),
        UIDGID_USER("`uidgid` user"),
        CONSOLE_VIEWER("Console viewer");

        final String column;

        Actor(String column) {
            this.column = column;
        }
    }

    private final Path directory;
    private final Path memberProgram;
    private final NamespaceRing ring;
    private NodeProcess satellite;
    private String viewerPassword = "";

    /** Starts the ring. {@link #complete} must follow. */
    TrustCluster(Path directory) throws IOException, InterruptedException {
        this.directory = directory;
        Files.setPosixFilePermissions(directory, PosixFilePermissions.fromString("rwxr-xr-x"));
        memberProgram = RawMember.build(directory);
        Files.setPosixFilePermissions(memberProgram, PosixFilePermissions.fromString("rwxr-xr-x"));
        ring = NamespaceRing.started(
                Path.of(System.getProperty("full.dir")),
                directory,
                1,
                1,
                this::prepare,
                "--nodes",
                "3",
                "--slots",
                "2,3",
                "--token",
                "5000",
                "--sched-rr",
                "no");
    }

    private void prepare(NamespaceRing made, int id) throws IOException {
        String original = Files.readString(made.configuration(id));
        Files.writeString(made.configuration(id), original.replaceFirst("(?s)\tnode \\{\\s+name: node3.*?\\}\n", ""));
        if (id == DAEMON) {
            return;
        }
        String secret = "secretfile: " + Files.writeString(directory.resolve("secret"), "s".repeat(256));
        Files.writeString(
                made.configuration(id),
                """
                uidgid {
                    uid: %s
                }
                satellites {
                    %s
                    edge {
                        nodeid: %d
                        address: 10.77.0.3
                    }
                }
                sam {
                    application {
                        name: web
                        command: sleep 600
                        singleton: yes
                    }
                }
                maglev {
                    hook: %s
                    tunnel {
                        2: 10.99.0.2
                    }
                    vip {
                        web {
                            addr: 192.0.2.10
                        }
                    }
                    pool {
                        web {
                            backends: 10.77.0.1
                        }
                    }
                }
                """.formatted(USER_ID, secret, SATELLITE_ID, hook("own")),
                StandardOpenOption.APPEND);
        Files.writeString(made.configuration(SATELLITE_SLOT), original.replaceFirst("(?s)nodelist \\{.*", """
                nodelist {
                    node {
                        name: edge
                        nodeid: %d
                        ring0_addr: 10.77.0.3
                    }
                }
                satellites {
                    %s
                }
                """.formatted(
                        SATELLITE_ID, secret)));
    }

    /** Starts the satellite, turns the administration on, adds a console viewer, and waits until all of them work. */
    void complete() throws IOException, InterruptedException {
        ring.awaitRing(DAEMON, NODE);
        Path etc = directory.resolve("node" + NODE).resolve("etc");
        node().shell("keygen -k " + etc.resolve("administration.key"));
        Files.writeString(etc.resolve("carousel.administration.cfg"), "key=administration.key\n");
        Await.untilAsserted("the console runs", () -> node().shell("console"));
        List<String> viewer = node().shell("console user guest viewer").lines().toList();
        viewerPassword = viewer.get(0).replace("Password: ", "");
        Files.writeString(etc.resolve("carousel.console.cfg"), viewer.get(2) + "\n");
        satellite = new NodeProcess(
                Path.of(System.getProperty("satellite.dir")),
                directory.resolve("satellite"),
                ring.cluster().inside(SATELLITE_SLOT),
                "-c",
                "/etc/corosync/corosync.conf");
        awaitSatellite();
        Await.untilAsserted("the administration runs", () -> node().shell("on " + NODE + " ring"));
        Await.until("the node's own hook has run", () -> hasRun("own"));
    }

    /** Waits until the node is the satellite's parent and clients on the satellite are served. */
    void awaitSatellite() throws InterruptedException {
        Await.untilAsserted("the satellite has its parent", () -> {
            assertEquals("1001 (edge) parent 2", node().shell("carousel:satellites"), log());
            ProgramRun read = run(Actor.SATELLITE, "corosync-cmapctl", "-g", "totem.cluster_name");
            assertEquals(0, read.status(), read::toString);
        });
    }

    NodeProcess node() {
        return ring.node(NODE);
    }

    String log() throws IOException {
        return ring.logFile(NODE);
    }

    /** Writes a program that leaves a trace for {@link #hasRun}. */
    Path hook(String name) throws IOException {
        Path program = Files.writeString(directory.resolve(name), "#!/bin/sh\ntouch \"$0.ran\"\n");
        return Files.setPosixFilePermissions(program, PosixFilePermissions.fromString("rwx------"));
    }

    boolean hasRun(String hook) {
        return Files.exists(directory.resolve(hook + ".ran"));
    }

    /** Names another hook in the node's configuration and reloads it. */
    void replaceHook(String name) throws IOException {
        Path file = ring.configuration(NODE);
        Files.writeString(file, Files.readString(file).replaceFirst("hook: .*", "hook: " + hook(name)));
        node().shell("carousel:cfgtool -R");
    }

    private List<String> prefix(Actor actor) {
        List<String> prefix = new ArrayList<>(ring.cluster()
                .inside(
                        switch (actor) {
                            case RING_MEMBER -> DAEMON;
                            case SATELLITE -> SATELLITE_SLOT;
                            case UIDGID_USER, CONSOLE_VIEWER -> NODE;
                        }));
        if (actor == Actor.UIDGID_USER) {
            prefix.addAll(List.of("setpriv", "--reuid", USER_ID, "--regid", USER_ID, "--clear-groups"));
        }
        return prefix;
    }

    /** Runs a program as an actor, in the directory that contains the node's home. */
    ProgramRun run(Actor actor, String... command) throws IOException, InterruptedException {
        return ProgramRun.of(
                directory,
                Stream.concat(prefix(actor).stream(), Stream.of(command)).toList());
    }

    RawMember join(Actor actor, String group) throws IOException, InterruptedException {
        return new RawMember(prefix(actor), memberProgram, group);
    }

    /** Posts to the console as a logged-in viewer and returns the whole HTTP response. */
    String postAsViewer(String path, String body) throws IOException, InterruptedException {
        String credentials = "{\"name\": \"guest\", \"password\": \"" + viewerPassword + "\"}";
        StringBuilder token = new StringBuilder();
        Await.untilAsserted("the viewer logs in", () -> {
            String response = post("/api/login", "", credentials);
            assertTrue(response.startsWith("HTTP/1.1 200"), response);
            token.append(response.replaceAll("(?s).*:\"|\"}.*", ""));
        });
        return post(path, token.toString(), body);
    }

    /** The console listens in the node's network namespace, which this JVM cannot enter. */
    private String post(String path, String token, String body) throws IOException, InterruptedException {
        String request = String.join(
                "\r\n",
                "POST " + path + " HTTP/1.1",
                "Host: localhost:9665",
                "Connection: close",
                "Authorization: Bearer " + token,
                "Content-Type: application/json",
                "Content-Length: " + body.length(),
                "",
                body);
        String script = "exec 3<> /dev/tcp/127.0.0.1/9665 && printf %s \"$0\" >&3 && cat <&3";
        return run(Actor.CONSOLE_VIEWER, "bash", "-c", script, request).output();
    }

    void close() throws IOException, InterruptedException {
        try {
            if (satellite != null) {
                satellite.close();
            }
        } finally {
            ring.close();
        }
    }
}
