package carousel.itests.monitoring;

import static org.junit.jupiter.api.Assertions.assertEquals;

import carousel.itests.fixture.BackgroundRun;
import carousel.itests.fixture.JoinSecret;
import carousel.itests.fixture.NamespaceRing;
import carousel.itests.fixture.ProgramRun;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.stream.Stream;

/** Gives a ring applications, satellites and a load balancer. Node 1 hosts the satellite and the healthy backend. */
final class ConsoleWorkloads {
    /** An application prints this value from its environment and fails, so the node logs the line. */
    static final String SECRET = "correct-horse";

    private static final String SECTIONS = """
            sam {
                application {
                    name: clock
                    command: sleep 3600
                }
                application {
                    name: shop
                    command: sleep 3601
                    singleton: yes
                }
                application {
                    name: worker
                    command: sh -c "echo bad login $DATABASE; exit 3"
                    recovery: quit
                    environment {
                        DATABASE: %s
                    }
                }
            }
            satellites {
                edge {
                    nodeid: 1001
                    address: 10.77.0.1
                    parents: 2
                }
                rack {
                    nodeid: 2001
                    address: 127.0.1.1
                    count: 2
                }
            }
            maglev {
                table_size: 251
                vip {
                    web {
                        addr: 10.77.0.100
                        port: 80
                    }
                }
                floating {
                    web {
                        addr: 10.77.0.100
                    }
                }
                pool {
                    web {
                        backends: 10.77.0.1 10.77.0.50
                        encap: direct
                    }
                }
                check {
                    web {
                        type: icmp
                        via: backend
                    }
                }
            }
            """.formatted(SECRET);

    private ConsoleWorkloads() {}

    static void configure(Path directory, NamespaceRing ring, int id) throws IOException, InterruptedException {
        Files.writeString(ring.configuration(id), JoinSecret.addTo(SECTIONS, directory), StandardOpenOption.APPEND);
        ProgramRun sysctl =
                ProgramRun.of(directory, inside(ring, id, "sh", "-c", "echo 1 > /proc/sys/net/ipv4/ip_forward"));
        assertEquals(0, sysctl.status(), sysctl::toString);
    }

    static BackgroundRun startSatellite(Path directory, NamespaceRing ring) throws IOException {
        String cluster = ring.node(2).shell("cmapctl -g totem.cluster_name").replaceAll(".*= ", "");
        return new BackgroundRun(
                directory,
                inside(
                        ring,
                        1,
                        System.getProperty("java.home") + "/bin/java",
                        "-XX:TieredStopAtLevel=1",
                        "-cp",
                        System.getProperty("java.class.path"),
                        "carousel.itest.satellites.Swarm",
                        cluster,
                        JoinSecret.file(directory).toString(),
                        "1001",
                        "10.77.0.1",
                        "5405",
                        "1"));
    }

    static List<String> inside(NamespaceRing ring, int id, String... command) {
        return Stream.concat(ring.cluster().inside(id).stream(), Stream.of(command))
                .toList();
    }
}
