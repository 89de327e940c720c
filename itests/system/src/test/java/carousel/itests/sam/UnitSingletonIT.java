package carousel.itests.sam;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import carousel.itests.fixture.Await;
import carousel.itests.fixture.BootedHosts;
import carousel.itests.fixture.Soak;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs Debian's nginx.service as a singleton with a floating address, on three hosts with systemd and the sandbox. */
@Soak.Singletons
class UnitSingletonIT {
    private static final List<String> HOSTS = List.of("one", "two", "three");

    /** Records each start with its token, and whether another host still serves. systemd must not restart a kill. */
    private static final String NGINX_DROP_IN = """
            [Service]
            Restart=always
            EnvironmentFile=-/run/carousel-sam/units/nginx.service.env
            ExecStartPre=/bin/sh /srv/record-start
            """;

    private static final String RECORD_START = """
            echo "$CAROUSEL_SAM_FENCING_TOKEN" > /srv/token
            for host in 1 2 3; do
                ! curl --noproxy '*' --silent --max-time 5 10.77.0.$host >> /srv/overlaps || :
            done
            """;

    @TempDir
    Path directory;

    private BootedHosts hosts;
    private long lastToken;

    @AfterEach
    void end() throws Exception {
        if (hosts != null) {
            hosts.end();
        }
    }

    @Test
    void neverRunsTwiceWhenNodesAreKilledFrozenOrStopped() throws Exception {
        boot();
        String owner = awaitOwner("");

        // The unit stops without a request, and restarts on the same node.
        hosts.done(owner, "systemctl", "stop", "--no-block", "nginx");
        awaitLog(owner, "exited, because nginx.service has stopped");
        assertEquals(owner, awaitOwner(""));

        // An administrator tries to start a second copy.
        hosts.done(other(owner), "systemctl", "start", "nginx");
        assertFalse(serves(other(owner)));

        // systemd then kills everything else in the node's unit.
        hosts.done(owner, "systemctl", "kill", "--signal=KILL", "--kill-who=main", "corosync");
        String second = awaitOwner(owner);
        hosts.done(owner, "systemctl", "start", "corosync");

        // This freezes not only the JVM, but every process of its unit.
        hosts.done(second, "systemctl", "kill", "--signal=STOP", "corosync");
        String third = awaitOwner(second);
        hosts.done(second, "systemctl", "kill", "--signal=CONT", "corosync");
        Await.untilAsserted("the node has rejoined", () -> {
            assertTrue(hosts.done(second, "/opt/carousel/bin/carousel", "sam", "--state", "/var/lib/corosync")
                    .contains("idle"));
        });

        hosts.done(third, "systemctl", "stop", "corosync");
        assertEquals("success\n", hosts.done(third, "systemctl", "show", "--value", "--property=Result", "nginx"));
        awaitOwner(third);
        Await.untilAsserted(
                "no helper process is left",
                () -> assertEquals("", hosts.done(third, "systemctl", "list-units", "--no-legend", "carousel-*")));
    }

    private void boot() throws Exception {
        assumeTrue(Files.exists(Path.of("/lib/systemd/system/nginx.service")), "skipped: nginx is not installed");
        hosts = new BootedHosts(
                directory,
                "BOOTED_HOSTS=one=10.77.0.1 two=10.77.0.2 three=10.77.0.3",
                "BOOTED_OPTIONS=--bind-ro="
                        + Path.of(System.getProperty("full.dir")).toRealPath() + ":/opt/carousel");
        Optional<String> reason = hosts.boot();
        assumeTrue(reason.isEmpty(), () -> "skipped: " + reason.orElse(""));
        StringBuilder nodes = new StringBuilder();
        for (int id = 1; id <= HOSTS.size(); id++) {
            nodes.append(
                    "node {\nname: %s\nnodeid: %d\nring0_addr: 10.77.0.%d\n}\n".formatted(HOSTS.get(id - 1), id, id));
        }
        for (String host : HOSTS) {
            hosts.done(
                    host,
                    "sh",
                    "-ec",
                    "cd /etc/systemd/system; cp -r /opt/carousel/systemd/* .; mkdir -p nginx.service.d /var/www/html");
            hosts.write(host, "etc/corosync/corosync.conf", """
            totem {
                version: 2
                cluster_name: units
                token: 4000
                failure_detection: adaptive
                crypto_cipher: none
                crypto_hash: none
            }
            system {
                sched_rr: no
            }
            nodelist {
            %s}
            quorum {
                provider: corosync_votequorum
            }
            sam {
                application {
                    name: web
                    unit: nginx.service
                    singleton: yes
                }
            }
            maglev {
                floating {
                    web {
                        addr: 10.77.0.20
                        application: web
                    }
                }
            }
            """.formatted(nodes));
            hosts.write(host, "etc/systemd/system/nginx.service.d/test.conf", NGINX_DROP_IN);
            hosts.write(
                    host,
                    "etc/systemd/system/corosync.service.d/test.conf",
                    "[Service]\nTimeoutStartSec=infinity\nExecStart=\nExecStart=/opt/carousel/bin/carousel-node -f"
                            + " -c /etc/corosync/corosync.conf --state /var/lib/corosync --deploy /srv/deploy\n");
            hosts.write(host, "srv/record-start", RECORD_START);
            hosts.write(host, "var/www/html/index.html", host);
            hosts.done(
                    host,
                    "sh",
                    "-ec",
                    "systemctl enable nginx; systemctl daemon-reload; systemctl start --no-block corosync");
        }
    }

    private static String other(String host) {
        return HOSTS.get((HOSTS.indexOf(host) + 1) % HOSTS.size());
    }

    private boolean serves(String host) throws Exception {
        return !hosts.done(host, "ss", "-Hltn", "sport = 80").isEmpty();
    }

    /** Waits until a new instance on another host than {@code previous} serves the floating address, and returns it. */
    private String awaitOwner(String previous) throws Exception {
        List<String> owners = new ArrayList<>();
        Await.untilAsserted("a new instance serves the floating address", () -> {
            owners.clear();
            for (String host : HOSTS) {
                if (serves(host)) {
                    owners.add(host);
                }
            }
            assertTrue(owners.size() == 1 && !owners.contains(previous), owners::toString);
            String owner = owners.get(0);
            assertTrue(token(owner) > lastToken);
            String client = other(owner).equals(previous) ? other(previous) : other(owner);
            assertEquals(owner, hosts.done(client, "curl", "--noproxy", "*", "-sS", "--max-time", "5", "10.77.0.20"));
        });
        String owner = owners.get(0);
        lastToken = token(owner);
        assertEquals("", Files.readString(hosts.file(owner, "srv/overlaps")), "hosts that served at the start");
        return owner;
    }

    private long token(String host) throws Exception {
        return Long.parseLong(
                "0" + Files.readString(hosts.file(host, "srv/token")).strip());
    }

    private void awaitLog(String host, String text) throws Exception {
        Await.untilAsserted("the log of " + host + " has: " + text, () -> {
            String log = hosts.done(host, "journalctl", "--unit=corosync", "--output=cat");
            assertTrue(log.contains(text), log);
        });
    }
}
