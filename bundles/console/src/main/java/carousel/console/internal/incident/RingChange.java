package carousel.console.internal.incident;

import carousel.api.node.RingDatagram;
import carousel.api.node.RingDatagram.Kind;
import carousel.console.internal.view.Timeline;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** One membership change, reconstructed from the nodes' recordings. Its time is that of its first join message. */
record RingChange(long epochMicros, List<Row> rows) {
    static final DateTimeFormatter TIME = DateTimeFormatter.ofPattern("yyyy-MM-dd HH:mm:ss.SSS 'UTC'", Locale.ROOT)
            .withZone(ZoneOffset.UTC);
    private static final int MAX_CHANGES = 5;
    /** Join messages further apart than this belong to separate membership changes. Clock skew must be smaller. */
    private static final long GAP_MICROS = 500_000;

    /**
     * A datagram with its retransmissions, or an event.
     *
     * @param node the sender, or the node where the event occurred
     * @param kind null for an event
     * @param target 0 for a broadcast, or if the sender has no record of it
     * @param receivers the nodes that are known to have received it
     */
    record Row(
            long epochMicros,
            int node,
            @Nullable Kind kind,
            String text,
            int target,
            Set<Integer> receivers,
            int times) {}

    /** One node's record of one datagram or event. */
    private record Observation(int observer, Row row) {
        long epochMicros() {
            return row.epochMicros();
        }
    }

    private record Subject(int node, String text) {}

    /** Returns the most recent changes, newest first. */
    static List<RingChange> find(
            Map<Integer, List<RingDatagram>> datagrams, Map<Integer, List<Timeline.Event>> events) {
        List<Observation> all = observations(datagrams, events);
        long[] forming = all.stream()
                .filter(one -> one.row().kind() == Kind.JOIN || one.row().kind() == Kind.COMMIT)
                .mapToLong(Observation::epochMicros)
                .toArray();
        List<RingChange> changes = new ArrayList<>();
        int last = forming.length - 1;
        while (last >= 0 && changes.size() < MAX_CHANGES) {
            int first = last;
            while (first > 0 && forming[first] - forming[first - 1] <= GAP_MICROS) {
                first--;
            }
            long from = first == 0 ? Long.MIN_VALUE : forming[first - 1] + GAP_MICROS;
            long to = forming[last] + GAP_MICROS;
            changes.add(new RingChange(
                    forming[first],
                    fold(all.stream().filter(one -> one.epochMicros() > from && one.epochMicros() <= to))));
            last = first - 1;
        }
        return changes;
    }

    private static List<Observation> observations(
            Map<Integer, List<RingDatagram>> datagrams, Map<Integer, List<Timeline.Event>> events) {
        List<Observation> all = new ArrayList<>();
        datagrams.forEach((node, recorded) ->
                recorded.forEach(datagram -> all.add(new Observation(node, row(node, datagram)))));
        events.forEach((node, nodeEvents) ->
                nodeEvents.forEach(event -> all.add(new Observation(node, row(node, event)))));
        all.sort(Comparator.comparingLong(Observation::epochMicros));
        return all;
    }

    private static Row row(int observer, RingDatagram datagram) {
        return datagram.sent()
                ? new Row(
                        datagram.epochMicros(),
                        observer,
                        datagram.kind(),
                        datagram.text(),
                        datagram.peerNodeId(),
                        Set.of(),
                        1)
                : new Row(
                        datagram.epochMicros(),
                        datagram.peerNodeId(),
                        datagram.kind(),
                        datagram.text(),
                        0,
                        Set.of(observer),
                        1);
    }

    /** Places an event at the end of its millisecond, so that it sorts after the datagram that caused it. */
    private static Row row(int observer, Timeline.Event event) {
        return new Row(event.epochMillis() * 1000 + 999, observer, null, event.text(), 0, Set.of(), 1);
    }

    /**
     * Merges the nodes' records of the same datagram or event into one row. Omits events before the first datagram,
     * because the incident's timeline already lists them.
     */
    private static List<Row> fold(Stream<Observation> observations) {
        Map<Subject, List<Observation>> same = observations
                .dropWhile(one -> one.row().kind() == null)
                .collect(Collectors.groupingBy(
                        one -> new Subject(one.row().node(), one.row().text()),
                        LinkedHashMap::new,
                        Collectors.toList()));
        List<Row> rows = same.values().stream().map(RingChange::merge).toList();
        inferArrivals(rows);
        return rows;
    }

    /** Marks a token as received by the node that sent the next token, even if that node has no recording. */
    private static void inferArrivals(List<Row> rows) {
        List<Row> tokens = rows.stream()
                .filter(row -> row.kind() == Kind.TOKEN || row.kind() == Kind.COMMIT)
                .toList();
        for (int i = 1; i < tokens.size(); i++) {
            Row token = tokens.get(i - 1);
            Row next = tokens.get(i);
            if (next.kind() == token.kind() && next.node() == token.target() && next.node() != token.node()) {
                token.receivers().add(next.node());
            }
        }
    }

    private static Row merge(List<Observation> same) {
        Set<Integer> receivers = new TreeSet<>();
        Map<Integer, Integer> timesByObserver = new HashMap<>();
        int target = 0;
        for (Observation one : same) {
            receivers.addAll(one.row().receivers());
            timesByObserver.merge(one.observer(), 1, Integer::sum);
            target = target == 0 ? one.row().target() : target;
        }
        Row first = same.get(0).row();
        return new Row(
                first.epochMicros(),
                first.node(),
                first.kind(),
                first.text(),
                target,
                receivers,
                Collections.max(timesByObserver.values()));
    }

    String title() {
        return "Membership change at " + TIME.format(Instant.ofEpochMilli(epochMicros / 1000));
    }
}
