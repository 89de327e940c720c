package carousel.shell.internal.cpgtool;

import carousel.api.cpg.Cpg;
import carousel.api.cpg.CpgSession;
import carousel.api.cpg.GroupChange;
import carousel.api.cpg.GroupListener;
import carousel.api.cpg.GroupMember;
import carousel.api.totem.RingId;
import carousel.shell.internal.command.Responses;
import carousel.text.Printable;
import carousel.text.command.CommandFailure;
import carousel.text.command.ToolOutput;
import carousel.text.json.Json;
import java.io.PrintStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Prints a group's messages and membership changes, one per line. */
final class GroupWatch implements GroupListener {
    /** The queue limit for a slow terminal. Further lines are dropped and counted. */
    private static final int MAX_QUEUED_LINES = 10_000;

    /**
     * One output line, or the end of the session if {@code endReason} is set. The command's thread formats the text, so
     * that the group's callbacks never wait for Gson to load.
     */
    private record Line(
            Supplier<String> text,
            boolean message,
            @Nullable String endReason) {}

    private record Dropped(String event, long lines) {}

    private record Message(String event, MemberJson sender, String text) {}

    private record Members(String event, List<MemberJson> members, List<Object> joined, List<Object> left) {}

    private record Ring(String event, String ringId, List<Long> nodes) {}

    private final Cpg cpg;
    private final String group;
    private final long count;
    private final boolean isJson;
    private final BlockingQueue<Line> lines = new ArrayBlockingQueue<>(MAX_QUEUED_LINES);
    private final AtomicLong dropped = new AtomicLong();

    /** Creates a watch that stops after {@code count} messages. */
    GroupWatch(Cpg cpg, String group, long count, boolean isJson) {
        this.isJson = isJson;
        this.cpg = cpg;
        this.group = group;
        this.count = count;
    }

    /** Joins the group and prints until {@code count} messages have arrived or the thread is interrupted. */
    void run(PrintStream out) throws CommandFailure, InterruptedException {
        try (CpgSession session = cpg.join(group, this)) {
            Responses.await(session.joined(), GroupSessions.NOT_JOINED);
            long seen = 0;
            while (seen < count) {
                Line line = lines.take();
                if (line.endReason != null) {
                    throw new CommandFailure("The watch ended: " + line.endReason);
                }
                long lost = dropped.getAndSet(0);
                if (lost > 0) {
                    ToolOutput.print(
                            out,
                            isJson
                                    ? Json.line(new Dropped("dropped", lost))
                                    : "(" + lost + " lines were dropped because the terminal is too slow)");
                }
                ToolOutput.print(out, line.text.get());
                seen += line.message ? 1 : 0;
            }
        }
    }

    private void offer(Line line) {
        if (!lines.offer(line)) {
            dropped.incrementAndGet();
        }
    }

    @Override
    public void delivered(GroupMember sender, ByteBuffer message) {
        String text = StandardCharsets.UTF_8.decode(message.duplicate()).toString();
        offer(new Line(
                () -> isJson
                        ? Json.line(new Message("message", MemberJson.of(sender), text))
                        : "message from " + sender + ": " + Printable.of(text),
                true,
                null));
    }

    @Override
    public void membershipChanged(GroupChange change) {
        offer(new Line(() -> isJson ? json(change) : text(change), false, null));
    }

    private static String text(GroupChange change) {
        StringBuilder text = new StringBuilder("members " + members(change.members()));
        change.joined().forEach(joined -> text.append(", joined ").append(changed(joined)));
        change.left().forEach(left -> text.append(", left ").append(changed(left)));
        return text.toString();
    }

    private static String json(GroupChange change) {
        return Json.line(
                new Members("members", MemberJson.of(change.members()), json(change.joined()), json(change.left())));
    }

    private static List<Object> json(List<GroupChange.Changed> changes) {
        return changes.stream()
                .map(change -> Json.merge(
                        MemberJson.of(change.member()),
                        Map.of("reason", change.reason().name())))
                .toList();
    }

    private static String members(List<GroupMember> members) {
        return members.isEmpty()
                ? "none"
                : members.stream().map(GroupMember::toString).collect(Collectors.joining(" "));
    }

    private static String changed(GroupChange.Changed changed) {
        return changed.member() + " (" + changed.reason() + ")";
    }

    @Override
    public void ringChanged(RingId ring, List<Integer> members) {
        String nodes = members.stream().map(Integer::toUnsignedString).collect(Collectors.joining(" "));
        Ring event = new Ring(
                "ring",
                ring.toString(),
                members.stream().map(Integer::toUnsignedLong).toList());
        offer(new Line(() -> isJson ? Json.line(event) : "ring " + ring + " of nodes " + nodes, false, null));
    }

    @Override
    public void sessionEnded(String reason) {
        Line line = new Line(() -> "", false, reason);
        if (!lines.offer(line)) {
            // The end-of-session marker must not be lost, so discard the queued lines to make space for it.
            lines.clear();
            lines.add(line);
        }
    }
}
