package carousel.shell.internal.cpgtool;

import carousel.api.cpg.Cpg;
import carousel.api.cpg.CpgSession;
import carousel.api.cpg.GroupListener;
import carousel.api.cpg.GroupMember;
import carousel.shell.internal.command.Responses;
import carousel.text.Printable;
import carousel.text.command.CommandFailure;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/** The groups that the shell has joined. There is one session per group, shared by all shell users. */
final class GroupSessions implements AutoCloseable {
    static final String NOT_JOINED =
            "Joining the group did not complete within " + Responses.TIMEOUT_SECONDS + " seconds.";
    private static final String NOT_SENT =
            "The ring did not accept the message within " + Responses.TIMEOUT_SECONDS + " seconds.";

    private final Cpg cpg;
    private final Map<String, CpgSession> sessions = new HashMap<>();
    private boolean closed;

    GroupSessions(Cpg cpg) {
        this.cpg = cpg;
    }

    Cpg cpg() {
        return cpg;
    }

    /** Joins a group and stays a member until {@link #leave}. */
    String join(String group) throws CommandFailure, InterruptedException {
        CpgSession session;
        synchronized (this) {
            if (closed || sessions.containsKey(group)) {
                throw new CommandFailure("This shell has already joined " + Printable.of(group) + ".");
            }
            session = cpg.join(group, new Member(group));
            sessions.put(group, session);
        }
        try {
            Responses.await(session.joined(), NOT_JOINED);
        } catch (CommandFailure | InterruptedException | RuntimeException e) {
            forget(group, session);
            throw e;
        }
        return "Joined " + Printable.of(group) + " as " + session.self() + ".";
    }

    String leave(String group) throws CommandFailure {
        CpgSession session;
        synchronized (this) {
            session = sessions.remove(group);
        }
        if (session == null) {
            throw new CommandFailure("This shell has not joined " + Printable.of(group) + ".");
        }
        session.close();
        return "Left " + Printable.of(group) + ".";
    }

    /**
     * Sends a message, joining temporarily if the shell is not a member. Blocks until the ring has accepted the
     * message.
     */
    void send(String group, String text) throws CommandFailure, InterruptedException {
        CpgSession session;
        synchronized (this) {
            session = sessions.get(group);
        }
        if (session != null) {
            send(session, text);
            return;
        }
        try (CpgSession temporary = cpg.join(group, (sender, message) -> {})) {
            send(temporary, text);
        }
    }

    private static void send(CpgSession session, String text) throws CommandFailure, InterruptedException {
        ByteBuffer message = ByteBuffer.wrap(text.getBytes(StandardCharsets.UTF_8));
        CompletableFuture<Void> accepted = session.joined().thenCompose(_ -> session.multicast(message));
        Responses.await(accepted, NOT_SENT);
    }

    private void forget(String group, CpgSession session) {
        synchronized (this) {
            sessions.remove(group, session);
        }
        session.close();
    }

    @Override
    public synchronized void close() {
        closed = true;
        sessions.values().forEach(CpgSession::close);
        sessions.clear();
    }

    /** Ignores a joined group's messages, and forgets the group's session when that session ends. */
    private final class Member implements GroupListener {
        private final String group;

        Member(String group) {
            this.group = group;
        }

        @Override
        public void delivered(GroupMember sender, ByteBuffer message) {}

        @Override
        public void sessionEnded(String reason) {
            synchronized (GroupSessions.this) {
                sessions.remove(group);
            }
        }
    }
}
