package carousel.engine.internal.health;

import carousel.api.internal.diagnosis.Problem;
import carousel.api.internal.diagnosis.Problem.Severity;
import carousel.common.wire.Decoder;
import carousel.common.wire.Encoder;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * The part of the list of problems that one node contributes.
 *
 * @param own the problems of this node. Their messages do not name it
 * @param shared the problems of the whole cluster, as this node sees them
 * @param served the virtual addresses that this node can serve
 * @param unserved the virtual addresses that this node should serve but cannot
 * @param digests the {@link SectionDigests} of the node's configuration
 * @param release the node's release
 */
record NodeHealth(
        List<Problem> own,
        List<Problem> shared,
        List<String> served,
        List<String> unserved,
        Map<String, String> digests,
        String release,
        NodeOffers offers) {
    static final int MAX_PROBLEMS = 100;
    static final int MAX_TEXT_LENGTH = 1000;

    /** The severities by their number in a message. */
    private static final List<Severity> SEVERITIES = List.of(Severity.CRITICAL, Severity.WARNING, Severity.NOTE);

    NodeHealth(List<Problem> own, List<Problem> shared, List<String> served, List<String> unserved) {
        this(own, shared, served, unserved, Map.of(), "", NodeOffers.NONE);
    }

    NodeHealth withDigests(Map<String, String> others) {
        return new NodeHealth(own, shared, served, unserved, others, release, offers);
    }

    NodeHealth withOffers(String ownRelease, NodeOffers others) {
        return new NodeHealth(own, shared, served, unserved, digests, ownRelease, others);
    }

    NodeHealth whileStopping() {
        return withOffers(release, offers.whileStopping());
    }

    NodeHealth plus(List<Problem> moreOwn, List<Problem> moreShared) {
        return new NodeHealth(
                Stream.concat(own.stream(), moreOwn.stream()).toList(),
                Stream.concat(shared.stream(), moreShared.stream()).toList(),
                served,
                unserved,
                digests,
                release,
                offers);
    }

    /** Writes the most urgent problems, so that the message has a bounded size. */
    void writeTo(Encoder out) {
        out.putList(mostUrgent(own), NodeHealth::write)
                .putList(mostUrgent(shared), NodeHealth::write)
                .putList(served, NodeHealth::write)
                .putList(unserved, NodeHealth::write)
                .putList(
                        digests.entrySet(),
                        (digest, part) -> part.putString(digest.getKey()).putString(digest.getValue()));
        offers.writeTo(out.putString(release));
    }

    private static List<Problem> mostUrgent(List<Problem> problems) {
        if (problems.size() <= MAX_PROBLEMS) {
            return problems;
        }
        List<Problem> sorted = new ArrayList<>(problems);
        sorted.sort(Comparator.comparing(Problem::severity));
        List<Problem> kept = new ArrayList<>(sorted.subList(0, MAX_PROBLEMS));
        kept.add(new Problem(
                sorted.get(MAX_PROBLEMS).severity(),
                "more_problems",
                "",
                "There are " + (sorted.size() - MAX_PROBLEMS) + " more problems.",
                "Run \"carousel doctor\" on each node to see all."));
        return kept;
    }

    private static void write(Problem problem, Encoder out) {
        out.putByte(SEVERITIES.indexOf(problem.severity()));
        List.of(problem.kind(), problem.subject(), problem.message(), problem.advice())
                .forEach(text -> write(text, out));
    }

    static void write(String text, Encoder out) {
        out.putString(text.length() > MAX_TEXT_LENGTH ? text.substring(0, MAX_TEXT_LENGTH) + "..." : text);
    }

    /** Reads a report and ignores what a later release appends. Throws BufferUnderflowException if it is truncated. */
    static NodeHealth read(Decoder in) {
        NodeHealth health = new NodeHealth(
                        in.getList(NodeHealth::readProblem),
                        in.getList(NodeHealth::readProblem),
                        in.getList(Decoder::getString),
                        in.getList(Decoder::getString))
                .withDigests(readDigests(in));
        String release = in.getString();
        return health.withOffers(release, NodeOffers.read(in, release));
    }

    private static Map<String, String> readDigests(Decoder in) {
        Map<String, String> digests = new HashMap<>();
        in.getList(part -> Map.entry(part.getString(), part.getString()))
                .forEach(digest -> digests.put(digest.getKey(), digest.getValue()));
        return digests;
    }

    private static Problem readProblem(Decoder in) {
        int number = in.getUnsignedByte();
        Severity severity = number < SEVERITIES.size() ? SEVERITIES.get(number) : Severity.WARNING;
        return new Problem(severity, in.getString(), in.getString(), in.getString(), in.getString());
    }
}
