package carousel.service.sam.internal.host;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.api.sam.Application;
import carousel.service.sam.internal.disk.Disk;
import carousel.service.sam.internal.disk.MountPoints;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

class ChainDiscoveryTest {
    private final Map<String, Map<String, String>> units = new HashMap<>();
    private final Map<String, String> dropIns = new HashMap<>();
    private boolean isAfterUpgrade;

    private void unit(String name, String... properties) {
        String defaults = "LoadState=loaded\nActiveState=inactive\nFragmentPath=/etc/unit\n";
        units.put(name, Systemd.parse(defaults + String.join("\n", properties)).get(0));
    }

    private UnitChain discover(String listed) throws IOException {
        return new ChainDiscovery(
                        Application.ofUnit("db", listed).asSingleton(),
                        names -> names.stream()
                                .map(name -> units.getOrDefault(name, Map.of()))
                                .toList(),
                        name -> Optional.ofNullable(dropIns.get(name)),
                        name -> isAfterUpgrade)
                .discover();
    }

    @Test
    void placesEachMountBeforeTheUnitWhoseStartActivatesIt() throws IOException {
        unit("lvm.service", "Type=oneshot");
        unit("db.service", "Requires=prepare.service -.mount", "Wants=missing.mount");
        unit("prepare.service", "ActiveState=active", "Requires=srv-db-wal.mount");
        unit("srv-db-wal.mount", "Requires=srv-db.mount");
        unit("srv-db.mount", "Requires=systemd-fsck@dev-sdb.service");
        UnitChain chain = discover("lvm.service db.service");
        assertEquals(List.of("lvm.service", "+srv-db.mount", "+srv-db-wal.mount", "db.service"), chain.parts());
        assertEquals("db.service", chain.restricted().get("srv-db.mount"));
        assertEquals("db.service", chain.restricted().get("systemd-fsck@dev-sdb.service"));
        assertTrue(chain.needsRelease());
    }

    @Test
    void leavesTheHostsMountsAlone() throws IOException {
        unit("db.service", "Requires=var.mount data.mount sysinit.target", "Wants=tmp.mount proc-fs-nfsd.mount");
        unit("data.mount", "ActiveState=active", "RequiredBy=local-fs.target");
        unit("sysinit.target", "ActiveState=active", "Wants=other.mount");
        List.of("var.mount", "tmp.mount", "proc-fs-nfsd.mount", "other.mount").forEach(this::unit);
        UnitChain chain = discover("db.service");
        assertEquals(List.of("db.service"), chain.parts());
        assertEquals(List.of(), chain.unmovedMounts());
        assertFalse(chain.needsRelease());
    }

    @Test
    void activeMountMovesOnlyIfAnEarlierStartActivatedIt() throws IOException {
        unit("db.service", "Requires=srv.mount");
        unit("srv.mount", "ActiveState=active");
        assertEquals(List.of(), discover("db.service").mounts());
        assertEquals(List.of("srv.mount"), discover("db.service").unmovedMounts());
        dropIns.put("srv.mount", "db");
        assertEquals(List.of("srv.mount"), discover("db.service").exclusiveMounts());
    }

    @Test
    void takesOverTheMountOfAUnitThatRanBeforeOrUnderRelease040() throws IOException {
        unit("srv.mount", "ActiveState=active");
        unit("data.mount", "ActiveState=active", "RequiredBy=local-fs.target");
        unit("db.service", "Requires=srv.mount data.mount", "ActiveState=active");
        assertEquals(List.of("srv.mount"), discover("db.service").mounts());
        unit("db.service", "Requires=srv.mount data.mount");
        isAfterUpgrade = true;
        assertEquals(List.of("srv.mount"), discover("db.service").exclusiveMounts());
    }

    @Test
    void releasesButDoesNotRestrictMountsThatOthersMayUse() throws IOException {
        unit("db.service", "Requires=nfs.mount boot2.mount gfs.mount");
        unit("nfs.mount", "What=server:/export");
        unit("boot2.mount", "WantedBy=local-fs.target");
        unit("gfs.mount", "Type=gfs2");
        UnitChain chain = discover("db.service");
        assertEquals(3, chain.mounts().size());
        assertEquals(Set.of("db.service"), chain.restricted().keySet());
    }

    @Test
    void rejectsAMountThatMovesWithAnotherSingleton() {
        unit("db.service", "Requires=srv.mount");
        unit("srv.mount");
        dropIns.put("srv.mount", "web");
        String message =
                assertThrows(IOException.class, () -> discover("db.service")).toString();
        assertTrue(message.contains("srv.mount, which moves with application web"), message);
    }

    @Test
    void matchesUnitNamesWithTheKernelsMountPoints() {
        assertEquals(
                List.of(new MountPoints.Mount("8:16", MountPoints.of("srv-my\\x2ddb\\x201.mount"), "/dev/sdb", false)),
                MountPoints.parse("36 25 8:16 / /srv/my-db\\0401 rw shared:1 - ext4 /dev/sdb rw\n"));
    }

    @Test
    void findsTheBlockDevicesThatOnlyOneHostMayMount() throws IOException {
        unit("a.mount", "What=UUID=12-ab", "Requires=systemd-fsck@a.service");
        unit("nfs.mount", "What=server:/export");
        unit("gfs.mount", "What=/dev/sdc", "Type=gfs2");
        unit("lvm.service", "Type=oneshot");
        unit("b.mount", "What=/dev/vg/db");
        assertEquals(
                List.of(new Disk("a.mount", "/dev/disk/by-uuid/12-ab", false), new Disk("b.mount", "/dev/vg/db", true)),
                discover("a.mount nfs.mount gfs.mount lvm.service b.mount").disks());
    }

    @Test
    void marksAContainerThatLeavesItsUnit() throws IOException {
        Map<String, Boolean> commands = Map.of(
                "docker run --rm db",
                true,
                "docker compose -f a.yml up",
                true,
                "sh -c exec podman start -a db",
                true,
                "podman run --cgroups=no-conmon db",
                true,
                "podman run --cgroups=split db",
                false,
                "dockerd run",
                false,
                "docker-registry serve",
                false);
        for (Map.Entry<String, Boolean> command : commands.entrySet()) {
            unit(
                    "db.service",
                    "ExecStart={ argv[]=/usr/bin/" + command.getKey() + " ; ignore_errors=no ; start_time=[n/a] }");
            UnitChain chain = discover("db.service");
            assertEquals(List.of(command.getValue() ? "@db.service" : "db.service"), chain.parts(), command.getKey());
            assertEquals(command.getValue(), chain.needsRelease());
        }
    }

    @Test
    void recognisesAbortedFileSystems() {
        Map.of(
                        "rw - ext4 /dev/a ro",
                        true,
                        "rw - ext4 /dev/a rw,emergency_ro",
                        true,
                        "ro - ext4 /dev/a ro",
                        false,
                        "rw - ext4 /dev/a rw,errors=remount-ro",
                        false)
                .forEach((fields, isAborted) -> assertEquals(
                        isAborted,
                        MountPoints.parse("1 2 8:0 / /srv " + fields).get(0).isAborted(),
                        fields));
    }
}
