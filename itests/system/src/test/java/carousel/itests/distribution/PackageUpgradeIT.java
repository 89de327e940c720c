package carousel.itests.distribution;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import carousel.itests.fixture.BootedHosts;
import carousel.itests.fixture.EarlierDistribution;
import carousel.itests.fixture.Soak;
import java.nio.file.Path;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Upgrades hosts with dpkg and rpm from release 0.6.0, the last with a lease for every file and without an epoch. */
@Soak.Packaging
class PackageUpgradeIT {
    private static final String HOST = "alpha";
    private static final String NOTICE = "this upgrade changes the node's failure detection";

    /** The start-up caches are left out, because they take most of the time. */
    private static final String ARCHIVER = "/usr/share/carousel/bin/carousel-archive";

    private static final String CONFIGURATION = """
            totem {
                version: 2
                cluster_name: upgrade
            }
            nodelist {
                node {
                    ring0_addr: 10.77.0.1
                    name: alpha
                    nodeid: 1
                }
            }
            """;

    private static final String CUSTOM_PACKAGE = """
            Name: carousel
            Version: 0.6.0+1.0.0+lean
            Release: 1
            Summary: A custom distribution without an epoch
            License: Apache-2.0
            BuildArch: noarch
            %description
            %files
            """;

    @TempDir
    Path directory;

    private BootedHosts hosts;

    @BeforeEach
    void boot() throws Exception {
        Packages.assumeInstalled("/usr/bin/systemd-nspawn", "/usr/bin/rpmbuild", "/usr/sbin/corosync");
        hosts = new BootedHosts(directory, "BOOTED_HOSTS=alpha=10.77.0.1");
        Optional<String> reason = hosts.boot();
        assumeTrue(reason.isEmpty(), () -> "skipped: " + reason.orElse(""));
        hosts.write(HOST, "etc/corosync/corosync.conf", CONFIGURATION);
        shell("rm -f /var/lib/man-db/auto-update");
    }

    @AfterEach
    void end() throws Exception {
        if (hosts != null) {
            hosts.end();
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"deb", "rpm"})
    void upgradeSaysWhenItChangesTheFailureDetection(String format) throws Exception {
        String install = build("0.7.0", format);
        new EarlierDistribution("0.6.0").unpack(hosts.file(HOST, "root/earlier"));
        String upgrade =
                "cd /usr/share/carousel; for part in bin bundles lib; do rm -r $part; cp -a /root/earlier/$part .; done; rm "
                        + ARCHIVER + "; " + install;
        assertFalse(shell(install).contains(NOTICE));
        String output = shell(upgrade);
        assertTrue(output.contains(NOTICE), output);
        assertFalse(shell(install).contains(NOTICE));
        hosts.write(
                HOST,
                "etc/corosync/corosync.conf",
                CONFIGURATION.replace("totem {", "totem {\nfailure_detection: tolerant"));
        assertFalse(shell(upgrade).contains(NOTICE));
    }

    @Test
    void stockRpmNeverUpgradesACustomOne() throws Exception {
        hosts.write(HOST, "root/custom.spec", CUSTOM_PACKAGE);
        shell("rpmbuild --define '_rpmdir /root' -bb /root/custom.spec; rpm --install /root/noarch/*.rpm");
        String stock = build("0.7.1", "rpm");
        assertRejected(stock, "is a custom distribution", "0.6.0+1.0.0+lean");
        shell(build("0.7.0+1.0.0", "rpm"));
        assertRejected(stock, "which is newer", "0.7.0+1.0.0+full");
    }

    private void assertRejected(String install, String reason, String keptVersion) throws Exception {
        String output = shell("! " + install);
        assertTrue(output.contains(reason), output);
        assertEquals(keptVersion, shell("rpm --query --queryformat '%{VERSION}' carousel"));
    }

    /** Builds a package, and returns the command that installs it. */
    private String build(String version, String format) throws Exception {
        String file = "root/" + version + "." + format;
        Packages.buildFull(version, hosts.file(HOST, file));
        String program = format.equals("deb")
                ? "dpkg --install --path-exclude="
                : "rpm --upgrade --replacepkgs --nodeps --excludepath=";
        return program + ARCHIVER + " /" + file + " 2>&1";
    }

    private String shell(String script) throws Exception {
        return hosts.done(HOST, "sh", "-ec", script);
    }
}
