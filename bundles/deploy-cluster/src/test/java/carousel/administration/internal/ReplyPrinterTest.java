package carousel.administration.internal;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import carousel.api.cpg.GroupMember;
import carousel.common.group.PeerReply;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;

@Isolated("replaces the standard output")
class ReplyPrinterTest {
    @Test
    void printsTheOutcomeOfAChangeAsJson() {
        GroupMember first = new GroupMember(1, 9);
        ReplyPrinter printer =
                new ReplyPrinter(new ClusterNodes(new TreeMap<>(Map.of(1, "a", -2, "b")), List.of(1)), true);
        ChangeOutcome outcome =
                new ChangeOutcome(false, new TreeMap<>(Map.of(first, PeerReply.failed("no"))), Set.of(first));
        ByteArrayOutputStream output = new ByteArrayOutputStream();
        PrintStream original = System.out;
        System.setOut(new PrintStream(output, true, UTF_8));
        try {
            assertThrows(
                    AdministrationException.class,
                    () -> printer.outcome("shop", "undeployed", Map.of("bundle", "shop"), outcome));
        } finally {
            System.setOut(original);
        }
        assertEquals("""
                {
                  "bundle": "shop",
                  "changed": false,
                  "nodes": [
                    {"node_id": 1, "name": "a", "ok": false, "problem": "no"}
                  ],
                  "rolled_back": [
                    {"node_id": 1, "name": "a"}
                  ],
                  "absent": [
                    {"node_id": 4294967294, "name": "b", "in_ring": false}
                  ]
                }
                """, output.toString(UTF_8));
    }
}
