package carousel.shell.internal.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.shell.internal.command.Builtin;
import carousel.shell.internal.command.Usage;
import carousel.shell.internal.interpreter.CommandResolver;
import carousel.text.command.CommandSyntax;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.apache.felix.gogo.runtime.CommandProcessorImpl;
import org.apache.felix.gogo.runtime.threadio.ThreadIOImpl;
import org.apache.felix.service.command.CommandSession;
import org.apache.felix.service.command.Descriptor;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CompleterTest {
    private final CommandProcessorImpl processor = new CommandProcessorImpl(new ThreadIOImpl());
    private final CommandSession session = processor.createSession(
            InputStream.nullInputStream(), OutputStream.nullOutputStream(), OutputStream.nullOutputStream());
    private final CommandResolver commands = new CommandResolver(
            Stream.of(
                            Usage.CMAPCTL,
                            Usage.CFGTOOL,
                            Usage.QUORUMTOOL,
                            Usage.KILL,
                            Usage.LINKS,
                            Usage.WATCH,
                            Usage.CPG,
                            Usage.RING,
                            Usage.KEYGEN)
                    .map(CompleterTest::builtin)
                    .toList(),
            List::of);
    private final Completer completer = new Completer(() -> commands, new FixedVocabulary());

    /** The completions of a node in a three-node cluster. */
    static final class FixedVocabulary implements CompletionSource {
        @Override
        public List<String> bundleNames() {
            return List.of("carousel.knet", "carousel.totem", "zlib");
        }

        @Override
        public List<String> componentNames() {
            return List.of();
        }

        @Override
        public List<String> groupNames() {
            return List.of("chat", "cluster");
        }

        @Override
        public List<String> keyNames(boolean statistics, String prefix) {
            return (statistics ? List.of("stats.srp.mcast_tx") : List.of("totem.token", "totem.version"))
                    .stream().filter(key -> key.startsWith(prefix)).toList();
        }

        @Override
        public List<String> nodeIds() {
            return List.of("1", "2", "20");
        }

        @Override
        public List<String> nodeNames() {
            return List.of("node1", "node2");
        }

        @Override
        public List<String> links() {
            return List.of("2", "2/0", "node2", "node2/0");
        }
    }

    /** The command of a deployed bundle. */
    public static final class Orders {
        @Descriptor("""
                Manages orders.

                Usage:
                  orders send all|NODE[,NODE...] [--timeout SECONDS]
                  orders cancel ORDER
                  orders stop BUNDLE...

                Options:
                  --timeout SECONDS  Give up after this time.""")
        public void orders(String[] arguments) {}

        public List<String> complete(String placeholder) {
            return placeholder.equals("ORDER") ? List.of("17") : List.of();
        }
    }

    CompleterTest() {
        processor.addCommand("shop", new Orders(), "orders");
    }

    private static Builtin builtin(String help) {
        String name = CommandSyntax.of(help).name();
        return new Builtin(name + " carousel:" + name, help, call -> null);
    }

    @AfterEach
    void tearDown() {
        processor.stop();
    }

    private void assertCandidates(String lineWithCursor, String... candidates) {
        int cursor = lineWithCursor.indexOf('^');
        assertEquals(
                List.of(candidates),
                completer.complete(lineWithCursor.replace("^", ""), cursor, session),
                lineWithCursor);
    }

    @Test
    void completesFromTheHelpOfAnotherBundle() {
        assertCandidates("orders send ^", "1", "2", "20", "all", "node1", "node2");
        assertCandidates("orders send --timeout 5 20,n^", "20,node1", "20,node2");
        assertCandidates("orders --timeout ^");
        assertCandidates("orders send all ^");
        assertCandidates("orders --timeout 5 ^", "cancel", "send", "stop");
        assertCandidates("orders cancel ^", "17");
        assertCandidates("orders cancel --^", "--help");
    }

    @Test
    void completesFilesInTheCallersDirectory(@TempDir Path directory) throws IOException {
        Files.createFile(Files.createDirectory(directory.resolve("keys")).resolve("one"));
        session.put("tool_directory", directory.toString());
        assertCandidates("keygen -k k^", "keys/");
        assertCandidates("keygen -k keys/^", "keys/one");
        assertCandidates("keygen -k file:" + directory + "/k^", "file:" + directory + "/keys/");
        assertCandidates("keygen -k missing/^");
    }

    @Test
    void completesCommandNamesWithAndWithoutScope() {
        assertCandidates("ri^", "ring");
        assertCandidates("  o^", "orders");
        assertCandidates("shop:^", "shop:orders");
        assertCandidates("help ri^", "ring");
        assertCandidates("nosuch^");
    }

    @Test
    void completesKeysOfTheSelectedMap() {
        assertCandidates("cmapctl -g totem.v^", "totem.version");
        assertCandidates("carousel:cmapctl ^", "totem.token", "totem.version");
        assertCandidates("cmapctl -m ^", "icmap", "stats");
        assertCandidates("cmapctl -m stats -t stats.s^", "stats.srp.mcast_tx");
        assertCandidates("cmapctl -C ^", "all", "ipc", "knet", "schedmiss", "totem");
        assertCandidates("cmapctl -^", "--help", "--json");
    }

    @Test
    void completesNodeArguments() {
        assertCandidates("cfgtool -k ^", "1", "2", "20");
        assertCandidates("cfgtool --address 2^", "2", "20");
        assertCandidates("cfgtool -s ^");
        assertCandidates("carousel:quorumtool -v 2 -n ^", "1", "2", "20");
        assertCandidates("quorumtool -o ^", "a", "i", "n");
        assertCandidates("kill ^", "1", "2", "20", "node1", "node2");
        assertCandidates("kill 2 ^");
    }

    @Test
    void links() {
        assertCandidates("links no^", "node2", "node2/0");
        assertCandidates("links --json 2/^", "2/0");
    }

    @Test
    void completesLongOptions() {
        assertCandidates("links --^", "--help", "--json");
        assertCandidates("cfgtool --re^", "--reload", "--reopen");
        assertCandidates("watch --i^", "--interval");
        assertCandidates("other:watch --^");
        assertCandidates("cpg -^", "--help", "--json");
    }

    @Test
    void offersAllCommandsOnAnEmptyLine() {
        assertTrue(completer.complete("", 0, session).containsAll(List.of("help", "ring", "orders", "shop:orders")));
    }

    @Test
    void ignoresTextAfterTheCursor() {
        assertCandidates("ri^ trailing", "ring");
        assertCandidates("ring | k^", "keygen", "kill");
        assertCandidates("x = (ri^)", "ring");
        assertEquals(List.of(), completer.complete("ring", 5, session));
        assertEquals(List.of(), completer.complete("ring", -1, session));
    }

    @Test
    void completesCpgSubCommands() {
        assertCandidates("cpg ^", "groups", "join", "leave", "members", "send", "watch");
        assertCandidates("carousel:cpg m^", "members");
        assertCandidates("other:cpg m^");
    }

    @Test
    void groupNames() {
        assertCandidates("cpg members ^", "chat", "cluster");
        assertCandidates("cpg  send  cl^", "cluster");
        assertCandidates("cpg groups ^");
        assertCandidates("cpg send chat ^");
    }

    @Test
    void bundleNames() {
        assertCandidates("orders stop carousel.^", "carousel.knet", "carousel.totem");
        assertCandidates("shop:orders stop carousel.knet z^", "zlib");
        assertCandidates("orders stop -x z^", "zlib");
        assertCandidates("carousel:stop z^");
    }
}
