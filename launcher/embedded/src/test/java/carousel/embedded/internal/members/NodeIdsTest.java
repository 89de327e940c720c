package carousel.embedded.internal.members;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.embedded.internal.members.NodeIds.Assignment;
import carousel.framework.ConfigurationText;
import carousel.framework.ConfigurationText.Member;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Each address is one letter. A list is written in the order of its ids, with "-" for an unused id. */
class NodeIdsTest {
    @TempDir
    Path directory;

    private static MemberList list(String addresses) {
        MemberList list = MemberList.empty("orders");
        for (int i = 0; i < addresses.length(); i++) {
            list = addresses.charAt(i) == '-' ? list : list.with(i + 1, List.of(addresses.substring(i, i + 1)));
        }
        return list;
    }

    private NodeIds open(String self, String sortedAddresses) throws IOException {
        MemberList builder = list(sortedAddresses);
        return new NodeIds(
                builder, new Member(builder.idOf(self), self, List.of(self)), true, new NodeIdFile(directory));
    }

    /** Starts a node that becomes available. */
    private Assignment run(String self, String sortedAddresses, MemberList... running) throws IOException {
        NodeIds ids = open(self, sortedAddresses);
        Assignment chosen = ids.decide(List.of(running));
        ids.confirm(chosen);
        return chosen;
    }

    private static void assertFails(String part, Executable start) {
        String message = assertThrows(IllegalStateException.class, start).toString();
        assertTrue(message.contains(part), message);
    }

    @ParameterizedTest
    @CsvSource({
        "bcd, cde, ecd",
        "bcd, abcd, bcda",
        "bcd, cd, -cd",
        "bcd, ace, ace",
        "bcd, cxyz, xcyz",
        "abcde, cex, x-c-e"
    })
    void storedIdsAndRunningNodesGiveTheSameResult(String before, String edited, String expected) throws IOException {
        assertEquals(
                list(expected), open("c", edited).decide(List.of(list(before))).members());
        assertEquals(
                list(expected),
                open("c", edited).decide(List.of(list(expected))).members());
        List<MemberList> withGuess = List.of(list(edited), list(before), list(expected));
        assertEquals(list(expected), open("c", edited).decide(withGuess).members());
        run("c", before);
        assertEquals(list(expected), run("c", edited, list(edited)).members());
        assertEquals(list(expected), run("c", edited).members());
    }

    @Test
    void nodeThatMissedSeveralEditsFollowsTheRunningOnes() throws IOException {
        run("c", "abc");
        assertEquals(list("edc"), run("c", "cde", list("edc")).members());
    }

    @Test
    void guessIsCorrectedAndItsDataIsMovedAside() throws IOException {
        NodeIds ids = open("d", "bcd");
        Assignment guess = ids.decide(List.of());
        assertEquals(3, guess.self().id());
        Path state = Files.createDirectory(directory.resolve("coordinator"));
        assertEquals(Optional.empty(), ids.correction(guess, list("bcd")));
        assertEquals(1, ids.correction(guess, list("dbc")).orElseThrow().self().id());

        assertEquals(1, run("d", "bcd", list("dbc")).self().id());
        assertFalse(Files.exists(state));
        NodeIds later = open("d", "bcd");
        assertEquals(Optional.empty(), later.correction(later.decide(List.of()), list("cbd")));
    }

    @Test
    void listThatWasChangedAtRunTimeGivesTheIds() throws IOException {
        MemberList grown = list("bcd").add(7, List.of("a"));
        assertEquals(
                4, open("a", "abcd").decide(List.of(grown.remove(7))).self().id());
        assertEquals(7, run("a", "abcd", grown).self().id());
        assertEquals(7, run("a", "abcd", grown.remove(7)).self().id(), "a removed node keeps its id");
    }

    @Test
    void reportsWhatCannotBeDecided() throws IOException {
        assertFails("cannot be determined", () -> run("d", "bcd", list("dbc"), list("cbd")));
        run("a", "abc");
        assertFails("belongs to node 1", () -> run("y", "cxy"));
        assertFails("belongs to node 1", () -> run("b", "abc"));
        assertEquals(1, run("x", "bcx").self().id(), "a single node can move with its data");
        Files.writeString(directory.resolve("node-ids"), "node 1");
        assertFails("node-ids: the first line is invalid", () -> run("x", "bcx"));
    }

    @Test
    void takesTheIdsOfRelease03FromItsConfiguration() throws IOException {
        ConfigurationText settings = new ConfigurationText();
        settings.set("totem.cluster_name", "orders");
        NodeFiles files = new NodeFiles(directory, settings, Map.of());
        files.writeConfiguration(list("abc"));
        Path state = Files.createDirectory(directory.resolve("coordinator"));
        assertEquals(list("dbc"), open("b", "bcd").decide(List.of()).members());

        files.writeConfiguration(list("bcd"));
        assertEquals(list("dbc"), run("b", "bcd").members());
        assertTrue(Files.exists(state));
    }
}
