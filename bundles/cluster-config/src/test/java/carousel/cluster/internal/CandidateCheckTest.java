package carousel.cluster.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;

import carousel.api.config.ClusterConfiguration;
import carousel.api.internal.NodeNames;
import carousel.api.internal.NodeReferences.Reference;
import carousel.config.internal.CorosyncConfigurationReader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CandidateCheckTest {
    @Test
    void keyOfARemovedNodeDoesNotBlockTheJoinOfAnother(@TempDir Path directory) throws Exception {
        String text = "totem {;version: 2;cluster_name: c;};nodelist {;node {;name: a;nodeid: 1;ring0_addr: 127.0.0.1;"
                + "};};maglev {;tunnel.gone: 10.9.0.2;};";
        ClusterConfiguration running = new CorosyncConfigurationReader()
                .read(Files.writeString(directory.resolve("corosync.conf"), text.replace(';', '\n')), "a");
        NodeNames afterJoin = new NodeNames(Map.of(1, "a", 3, "b"));
        String old = new Reference("maglev.tunnel.gone", "gone").message(afterJoin);
        String added = new Reference("maglev.tunnel.typo", "typo").message(afterJoin);

        assertEquals(List.of(added), CandidateCheck.withoutKnownReferences(List.of(old, added), running));
    }
}
