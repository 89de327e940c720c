package carousel.embedded.internal.members;

import static org.junit.jupiter.api.Assertions.assertEquals;

import carousel.framework.ConfigurationText;
import carousel.itest.doubles.Syncs;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks that a node keeps its id and its members after a power loss. */
class MemberSyncTest {
    @TempDir
    Path directory;

    @Test
    void changedMemberListIsSynced() throws Exception {
        MemberList members =
                MemberList.empty("shop").with(1, List.of("192.0.2.1")).nextVersion();
        NodeFiles files = new NodeFiles(directory, new ConfigurationText(), Map.of());

        assertEquals(List.of(".members.tmp", "."), Syncs.during(directory, () -> files.store(members)));
    }

    @Test
    void nodeIdIsSynced() throws Exception {
        MemberList members = MemberList.empty("shop").with(1, List.of("192.0.2.1"));

        assertEquals(
                List.of(".node-ids.tmp", "."),
                Syncs.during(
                        directory, () -> new NodeIdFile(directory).storeConfirmed(new NodeIdFile.Stored(members, 1))));
    }
}
