package carousel.service.sam.internal.host;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.api.sam.Application;
import carousel.api.sam.Risk;
import carousel.service.sam.internal.disk.Disk;
import carousel.service.sam.internal.disk.MountPoints;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ChainDiscoveryTest {
    private final Map<String, Map<String, String>> units = new HashMap<>();
    private final Map<String, String> dropIns = new HashMap<>();
    private boolean wasStartedUnrecorded;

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
                        wasStartedUnrecorded)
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
        assertEquals(Map.of(), chain.hazards());
        assertFalse(chain.needsRelease());
    }

    @Test
    void activeMountMovesOnlyIfAnEarlierStartActivatedIt() throws IOException {
        unit("db.service", "Requires=srv.mount");
        unit("srv.mount", "ActiveState=active");
        assertEquals(List.of(), discover("db.service").mounts());
        assertEquals(
                Set.of(Risk.MOUNT_NOT_MOVED), discover("db.service").hazards().keySet());
        unit("db.service", "Requires=srv.mount", "ActiveState=active");
        dropIns.put("db.service", "db");
        assertEquals(
                Set.of(Risk.MOUNT_NOT_MOVED), discover("db.service").hazards().keySet(), "also while it runs");
        dropIns.put("srv.mount", "db");
        assertEquals(List.of("srv.mount"), discover("db.service").exclusiveMounts());
    }

    @Test
    void takesOverTheMountOfAUnitThatWasStartedWithoutARecord() throws IOException {
        unit("srv.mount", "ActiveState=active");
        unit("data.mount", "ActiveState=active", "RequiredBy=local-fs.target");
        unit("db.service", "Requires=srv.mount data.mount", "ActiveState=active");
        assertEquals(List.of("srv.mount"), discover("db.service").mounts());
        unit("db.service", "Requires=srv.mount data.mount");
        wasStartedUnrecorded = true;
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
    void knowsAnAliasByItsRealName() throws IOException {
        unit("redis.service", "Id=redis-server.service");
        UnitChain chain = discover("redis.service");
        assertEquals(List.of("redis-server.service"), chain.parts());
        assertEquals(Set.of("redis-server.service"), chain.restricted().keySet());
        assertEquals(Map.of("redis-server.service", "redis.service"), chain.aliases());
        assertThrows(IOException.class, () -> discover("redis.service redis-server.service"));
        dropIns.put("redis-server.service", "cache");
        assertThrows(IOException.class, () -> discover("redis.service"));
    }

    @ParameterizedTest
    @CsvSource({
        "db.service, ExecStart={ argv[]=/usr/bin/docker run db }, CONTAINER_OUTSIDE_UNIT",
        "db.service, ExecStart={ argv[]=/sbin/drbdadm primary db }, SINGLETON_ON_DRBD",
        "db.service, Requires=drbd-promote@db.service, SINGLETON_ON_DRBD",
        "srv.mount, What=/dev/drbd0, SINGLETON_ON_DRBD",
        "srv.mount, Type=btrfs, STORAGE_UNSUPPORTED"
    })
    void rejectsEachDangerUnlessItsOwnRiskIsAccepted(String unit, String property, Risk risk) throws IOException {
        unit(unit, "What=/dev/absent", property);
        UnitChain chain = discover(unit);
        Application db = Application.ofUnit("db", unit).asSingleton();
        String reason = UnitSafety.problem(db.withAcceptedRisks(EnumSet.complementOf(EnumSet.of(risk))), chain)
                .orElseThrow();
        assertTrue(reason.endsWith("accept_risks: " + risk.label()), reason);
        assertEquals(Optional.empty(), UnitSafety.problem(db.withAcceptedRisks(Set.of(risk)), chain));
    }

    @Test
    void blockMountNeedsTheKeySingletonAndASingletonNeedsAWatchdog() throws IOException {
        unit("db.service", "Requires=srv.mount");
        unit("srv.mount", "What=/dev/absent", "Type=ext4");
        UnitChain chain = discover("db.service");
        Application db = Application.ofUnit("db", "db.service");
        assertTrue(UnitSafety.problem(db, chain).orElseThrow().startsWith("it lacks the key singleton"));
        assertEquals(
                Optional.empty(), UnitSafety.problem(db.withAcceptedRisks(Set.of(Risk.MOUNT_ON_EVERY_NODE)), chain));
        assertEquals(Optional.empty(), UnitSafety.problem(db.asSingleton(), chain));
        assertTrue(chain.requiresWatchdog(db.asSingleton()));
        assertFalse(chain.requiresWatchdog(db.asSingleton().withMountWithoutWatchdog()));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            PAMName=login | exec server                           | session_outside_unit
            Type=forking  | su - db -c 'nohup server &'           | session_outside_unit
            Type=forking  | su db -c 'nohup server &'             | session_outside_unit
            Type=simple   | exec docker run --rm db               | container_outside_unit
            Type=simple   | exec docker wait db                   | container_outside_unit
            Type=simple   | docker exec proxy control wait        |
            Type=simple   | exec su - db -c server                |
            Type=simple   | '# docker run --rm db'                |
            Type=simple   | exec podman run --cgroups=split db    |
            """)
    void findsProcessesThatWouldLeaveTheUnitBeforeAnyStart(
            String property, String line, @Nullable String risk, @TempDir Path directory) throws IOException {
        Path script = Files.writeString(directory.resolve("start"), "#!/bin/sh\n" + line + "\n");
        unit("db.service", property, "ExecStart={ path=" + script + " ; argv[]=start ; code=(null) ; status=0/0 }");
        assertEquals(
                Stream.ofNullable(risk).toList(),
                discover("db.service").hazards().keySet().stream()
                        .map(Risk::label)
                        .toList());
    }

    @Test
    void rejectsASingletonWhoseCommandStartsAContainer() throws IOException {
        Application shop = Application.of("shop", List.of("/usr/bin/docker", "run", "--rm", "shop"));
        assertEquals(Optional.empty(), UnitSafety.problem(shop));
        assertTrue(UnitSafety.problem(shop.asSingleton()).orElseThrow().endsWith("container_outside_unit"));
        assertEquals(
                Optional.empty(),
                UnitSafety.problem(shop.asSingleton().withAcceptedRisks(Set.of(Risk.CONTAINER_OUTSIDE_UNIT))));
    }

    @Test
    void findsADiskBehindAnAutomountOrACommandButNeedsNoWatchdogForATmpfs() throws IOException {
        Application db = Application.ofUnit("db", "db.service");
        unit("srv.automount");
        unit("srv.mount", "What=/dev/sdb");
        unit("db.service", "Requires=srv.automount");
        assertTrue(UnitSafety.problem(db, discover("db.service")).orElseThrow().contains("lacks the key singleton"));
        assertTrue(UnitSafety.problem(db.asSingleton(), discover("db.service"))
                .orElseThrow()
                .endsWith("mount_not_moved"));
        unit(
                "db.service",
                "ExecStartPre={ path=/bin/mount ; argv[]=/bin/mount /dev/sdb /srv ; code=(null) ; status=0/0 }");
        assertTrue(UnitSafety.problem(db, discover("db.service")).orElseThrow().contains("lacks the key singleton"));
        unit("srv.mount", "What=tmpfs", "Type=tmpfs");
        unit("db.service", "Requires=srv.mount");
        assertFalse(discover("db.service").requiresWatchdog(db.asSingleton()));
    }

    @Test
    void readsCommandsWithLineBreaks() {
        String command =
                "{ path=/bin/sh ; argv[]=sh -c printf [a]\n\nType=oneshot }\n\n ; pid=0 ; code=(null) ; status=0/0 }";
        List<Map<String, String>> all = Systemd.parse("Type=simple\nExecStartPre=" + command + "\nId=a\n\nId=b\n");
        assertEquals(
                List.of(
                        Map.of("Type", "simple", "ExecStartPre", command.replace('\n', ' '), "Id", "a"),
                        Map.of("Id", "b")),
                all);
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
