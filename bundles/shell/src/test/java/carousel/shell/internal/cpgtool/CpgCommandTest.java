package carousel.shell.internal.cpgtool;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.api.cpg.GroupListener;
import carousel.api.cpg.GroupMember;
import carousel.shell.internal.support.FakeCpg;
import carousel.text.command.CommandFailure;
import java.io.ByteArrayOutputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** {@code carousel:cpg} over groups in memory. */
@Timeout(30)
class CpgCommandTest {
    private final FakeCpg cpg = new FakeCpg();
    private final CpgCommand command = new CpgCommand();

    CpgCommandTest() {
        command.bindCpg(cpg);
    }

    private @Nullable String run(String subCommand, String... arguments) throws Exception {
        return command.cpg(
                Stream.concat(Stream.of(subCommand), Stream.of(arguments)).toArray(String[]::new));
    }

    private String failure(String subCommand, String... arguments) {
        return String.valueOf(assertThrows(CommandFailure.class, () -> run(subCommand, arguments))
                .getMessage());
    }

    @Test
    void listsGroupsAndMembers() throws Exception {
        assertEquals("There are no groups.", command.cpg());
        run("join", "chat");
        cpg.join("chat", new Silent());
        cpg.join("other", new Silent());
        assertEquals("GROUP  MEMBERS  NODE:PROCESS\nchat         2  1:100 1:101\nother        1  1:102", command.cpg());
        assertEquals(command.cpg(), run("groups"));
        assertEquals("NODE  PROCESS\n   1      100\n   1      101", run("members", "chat"));
        assertEquals("There is no group nosuch.", failure("members", "nosuch"));
        assertEquals(List.of("chat", "other"), command.groupNames());
    }

    @Test
    void staysInAGroupUntilLeave() throws Exception {
        assertEquals("Joined chat as 1:100.", run("join", "chat"));
        assertEquals("This shell has already joined chat.", failure("join", "chat"));
        assertEquals("Left chat.", run("leave", "chat"));
        assertEquals("This shell has not joined chat.", failure("leave", "chat"));
        assertEquals(List.of("join chat", "leave chat"), cpg.events);
    }

    @Test
    void sendJoinsTemporarily() throws Exception {
        assertNull(run("send", "chat", "hello", "w\u00f6rld"));
        assertEquals(List.of("join chat", "send chat hello w\u00f6rld", "leave chat"), cpg.events);
    }

    @Test
    void sendUsesTheJoinedSession() throws Exception {
        run("join", "chat");
        run("send", "chat", "hello");
        assertEquals(List.of("join chat", "send chat hello"), cpg.events);
    }

    @Test
    void reportsARejectedMessage() {
        cpg.refusing = true;
        assertEquals("Too many messages wait.", failure("send", "chat", "x"));
        assertEquals(List.of("join chat", "leave chat"), cpg.events);
    }

    /** Watches the group while two other sessions send one message each, and returns the output. */
    private List<String> watchTwoMessages(boolean isJson) throws Exception {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        CompletableFuture<Void> watch = CompletableFuture.runAsync(() -> {
            try {
                new GroupWatch(cpg, "chat", 2, isJson).run(new PrintStream(bytes, true, StandardCharsets.US_ASCII));
            } catch (CommandFailure | InterruptedException e) {
                throw new IllegalStateException(e);
            }
        });
        while (command.groupNames().isEmpty()) {
            Thread.onSpinWait();
        }
        run("send", "chat", "one");
        run("send", "chat", "zw\u00f6lf\u001b");
        watch.get(10, TimeUnit.SECONDS);
        return bytes.toString(StandardCharsets.UTF_8).lines().toList();
    }

    @Test
    void watchPrintsOneJsonObjectPerEvent() throws Exception {
        assertEquals("""
                {"event": "message", "sender": {"node_id": 1, "process_id": 101}, "text": "one"}
                {"event": "members", "members": [{"node_id": 1, "process_id": 100}], "joined": [], \
                "left": [{"node_id": 1, "process_id": 101, "reason": "LEAVE"}]}""", String.join("\n", watchTwoMessages(true).subList(2, 4)));
    }

    @Test
    void watchPrintsMessagesAndChangesUntilTheCount() throws Exception {
        assertEquals(
                List.of(
                        "members 1:100, joined 1:100 (JOIN)",
                        "members 1:100 1:101, joined 1:101 (JOIN)",
                        "message from 1:101: one",
                        "members 1:100, left 1:101 (LEAVE)",
                        "members 1:100 1:102, joined 1:102 (JOIN)",
                        "message from 1:102: zw\u00f6lf\\x1b"),
                watchTwoMessages(false));
        assertTrue(cpg.sessions.isEmpty());
    }

    @Test
    void interruptStopsAWatchAndLeavesTheGroup() throws Exception {
        Thread watcher = new Thread(() -> {
            try {
                new GroupWatch(cpg, "chat", Long.MAX_VALUE, false)
                        .run(new PrintStream(OutputStream.nullOutputStream(), true, StandardCharsets.UTF_8));
            } catch (Exception e) {
                cpg.events.add(e.getClass().getSimpleName());
            }
        });
        watcher.start();
        while (command.groupNames().isEmpty()) {
            Thread.onSpinWait();
        }
        watcher.interrupt();
        watcher.join();
        assertEquals("InterruptedException", cpg.events.get(cpg.events.size() - 1));
        assertTrue(cpg.sessions.isEmpty());
    }

    @Test
    void watchStopsWhenTheNodeStops() throws Exception {
        GroupWatch endless = new GroupWatch(cpg, "chat", Long.MAX_VALUE, false);
        CompletableFuture<String> watch = CompletableFuture.supplyAsync(() -> String.valueOf(assertThrows(
                        CommandFailure.class,
                        () -> endless.run(
                                new PrintStream(OutputStream.nullOutputStream(), true, StandardCharsets.UTF_8)))
                .getMessage()));
        while (command.groupNames().isEmpty()) {
            Thread.onSpinWait();
        }
        cpg.sessions.get(0).listener.sessionEnded("The node stopped.");
        assertEquals("The watch ended: The node stopped.", watch.get(10, TimeUnit.SECONDS));
    }

    @Test
    void reportsUsageErrors() {
        assertEquals(
                "cpg: unexpected argument \"nosuch\", expected groups|members|join|leave|send|watch; see cpg -h",
                failure("nosuch"));
        assertEquals("cpg: missing argument, expected GROUP; see cpg -h", failure("members"));
        assertEquals("cpg: missing argument, expected TEXT; see cpg -h", failure("send", "chat"));
        assertEquals(
                "cpg: invalid value \"0\" for COUNT, expected a number of at least 1; see cpg -h",
                failure("watch", "chat", "0"));
    }

    @Test
    void failsWithoutANode() throws Exception {
        run("join", "chat");
        command.unbindCpg(cpg);
        assertEquals("The cpg service is not available. Start the bundle carousel.service.cpg.", failure("groups"));
        assertEquals(List.of(), command.groupNames());
        assertEquals(List.of("join chat", "leave chat"), cpg.events);
    }

    @Test
    void unbindingAReplacedServiceKeepsTheNewOne() throws Exception {
        run("join", "chat");
        FakeCpg next = new FakeCpg();
        command.bindCpg(next);
        command.unbindCpg(cpg);
        run("join", "chat");
        assertEquals(List.of("join chat"), next.events);
        command.deactivate();
        assertEquals(List.of("join chat", "leave chat"), next.events);
    }

    private static final class Silent implements GroupListener {
        @Override
        public void delivered(GroupMember sender, ByteBuffer message) {}
    }
}
