package carousel.itest.simulator.plan;

import carousel.api.internal.knet.Knet;
import carousel.api.totem.TotemSettings;
import carousel.itest.simulator.DelayShape;
import carousel.itest.simulator.LinkLayer;
import carousel.itest.simulator.failover.Probe;
import carousel.totem.internal.SequenceStart;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Reads a scenario file; itests/simulator/spec/simulator.md describes it. */
public final class PlanReader {
    /** Most nodes of a ring. */
    public static final int MAX_NODES = 384;

    private static final double MAX_SECONDS = 1e6;
    private static final int MAX_MESSAGE_BYTES = 1_000_000;
    private static final int MAX_KNET_NODE_ID = 65_535;
    private static final int MAX_VOTES = 1000;
    private static final long MILLIS = 1000;

    private final ScenarioSettings settings = new ScenarioSettings();
    private final List<Step> steps = new ArrayList<>();
    private List<Integer> nodes = List.of(1, 2, 3);
    private double seconds = 60;
    private double messagesPerSecond = 10;
    private int minBytes = 16;
    private int maxBytes = 200;
    private Action.Delay delay = new Action.Delay(DelayShape.UNIFORM, 200_000, 400_000);
    private boolean mixedFaults;
    private final List<HostActions.Detection> detectionChanges = new ArrayList<>();
    private int links;
    private final Set<Integer> daemons = new TreeSet<>();
    private final Set<Integer> olderNodes = new TreeSet<>();
    private final SortedMap<Integer, Long> votes = new TreeMap<>();
    private Probe.@Nullable Settings probe;

    private PlanReader() {}

    /**
     * Reads a scenario.
     *
     * @param nodeCount instead of the file's nodes, or 0
     * @param durationMillis instead of the file's duration, or 0
     * @throws PlanFormatException when something cannot be understood; the message names the line
     */
    public static Plan read(List<String> lines, int nodeCount, long durationMillis) throws PlanFormatException {
        PlanReader reader = new PlanReader();
        for (int i = 0; i < lines.size(); i++) {
            String line = lines.get(i);
            int comment = line.indexOf('#');
            line = (comment < 0 ? line : line.substring(0, comment)).strip();
            if (!line.isEmpty()) {
                try {
                    reader.line(new LineScanner(line));
                } catch (PlanFormatException wrong) {
                    throw new PlanFormatException(i + 1, wrong);
                }
            }
        }
        if (nodeCount > 0) {
            reader.nodes = IntStream.rangeClosed(1, nodeCount).boxed().toList();
        }
        return reader.plan(durationMillis > 0 ? durationMillis : (long) (reader.seconds * MILLIS));
    }

    private void line(LineScanner words) throws PlanFormatException {
        String first = words.word("a word");
        switch (first) {
            case "nodes" -> nodes(words);
            case "seconds" -> seconds = words.range("the duration", 0.001, MAX_SECONDS)[1];
            case "minutes" -> seconds = 60 * words.range("the duration", 0.001, MAX_SECONDS)[1];
            case "links" -> links = (int) words.integer("the number of links", 1, Knet.MAX_LINKS);
            case "daemons" -> readNodes(words, daemons);
            case "older" -> readNodes(words, olderNodes);
            case "votes" -> votes(words);
            case "probe" ->
                probe = new Probe.Settings(
                        words.node(), (int) words.integer("the length of messages", 1, MAX_MESSAGE_BYTES));
            case "set" -> settings.read(words);
            case "traffic" -> traffic(words);
            case "delay" -> delay = ActionReader.delay(words);
            case "faults" -> {
                words.expect("mixed");
                mixedFaults = true;
            }
            case "at" -> {
                double[] when = words.range("the time", 0, MAX_SECONDS);
                steps.add(new Step(millis(when[0]), millis(when[1]), 0, 0, ActionReader.read(words)));
            }
            case "every" -> every(words);
            default -> throw new PlanFormatException("unknown keyword \"" + first + "\"");
        }
        words.end();
    }

    private static void readNodes(LineScanner words, Set<Integer> into) throws PlanFormatException {
        do {
            into.add(words.node());
        } while (words.hasMore());
    }

    private void votes(LineScanner words) throws PlanFormatException {
        do {
            String pair = words.word("a node and its votes");
            if (!pair.matches("[^=]+=\\d+")) {
                throw new PlanFormatException("\"" + pair + "\" is not a node with its votes, such as 1=3");
            }
            String[] parts = pair.split("=", 2);
            votes.put(LineScanner.nodeId(parts[0]), (long)
                    LineScanner.number("the number of votes", parts[1], 0, MAX_VOTES));
        } while (words.hasMore());
    }

    private void nodes(LineScanner words) throws PlanFormatException {
        int count = words.node();
        if (!words.hasMore()) {
            if (count < 1 || count > MAX_NODES) {
                throw new PlanFormatException("the number of nodes must be from 1 to " + MAX_NODES);
            }
            nodes = IntStream.rangeClosed(1, count).boxed().toList();
            return;
        }
        List<Integer> ids = new ArrayList<>(List.of(count));
        while (words.hasMore()) {
            ids.add(words.node());
        }
        if (ids.stream().distinct().count() < ids.size() || ids.size() > MAX_NODES) {
            throw new PlanFormatException("node ids must be distinct, and at most " + MAX_NODES + " are allowed");
        }
        nodes = ids;
    }

    private void traffic(LineScanner words) throws PlanFormatException {
        if (words.takeIf("none")) {
            messagesPerSecond = 0;
            return;
        }
        String rate = words.word("a rate");
        if (!rate.endsWith("/s")) {
            throw new PlanFormatException("\"" + rate + "\" is not a rate such as 20/s");
        }
        messagesPerSecond = LineScanner.number("the rate", rate.substring(0, rate.length() - 2), 0, 100_000);
        if (words.hasMore()) {
            double[] bytes = words.range("the length of messages", 1, MAX_MESSAGE_BYTES);
            minBytes = (int) bytes[0];
            maxBytes = (int) bytes[1];
        }
    }

    private void every(LineScanner words) throws PlanFormatException {
        double[] gap = words.range("the interval", 0.001, MAX_SECONDS);
        double[] window = {0, MAX_SECONDS};
        if (words.takeIf("between")) {
            window = words.range("the time", 0, MAX_SECONDS);
        }
        steps.add(new Step(
                millis(window[0]), millis(window[1]), millis(gap[0]), millis(gap[1]), ActionReader.read(words)));
    }

    private static long millis(double secondsOf) {
        return Math.round(secondsOf * MILLIS);
    }

    private Plan plan(long durationMillis) throws PlanFormatException {
        for (Step step : steps) {
            checkNodes(step.action().toString(), step.action().nodes());
            checkLinks(step.action());
            recordDetection(step.action());
        }
        checkLinkLayerLine("daemons", daemons);
        checkLinkLayerLine("older", olderNodes);
        checkLinkLayerLine("votes", votes.keySet());
        checkNodes("probe", probe == null ? List.of() : List.of(probe.nodeId()));
        if (links > 0 && nodes.stream().anyMatch(id -> id < 0 || id > MAX_KNET_NODE_ID)) {
            throw new PlanFormatException("with the link layer, node ids must be from 1 to " + MAX_KNET_NODE_ID);
        }
        List<TotemSettings> all = nodes.stream()
                .map(id -> settings.of(id, nodes.size(), links > 0))
                .toList();
        return new Plan(
                all,
                durationMillis,
                messagesPerSecond,
                minBytes,
                maxBytes,
                delay,
                steps,
                mixedFaults,
                SequenceStart.ZERO,
                links == 0 ? null : linkLayer(),
                probe,
                settings.parking());
    }

    private void recordDetection(Action action) {
        if (action instanceof PathActions.When when) {
            recordDetection(when.action());
        } else if (action instanceof HostActions.Detection change) {
            detectionChanges.add(change);
        }
    }

    private LinkLayer linkLayer() throws PlanFormatException {
        if (!Collections.disjoint(daemons, olderNodes)) {
            throw new PlanFormatException("a node cannot be in both \"daemons\" and \"older\"");
        }
        nodes.forEach(id -> votes.putIfAbsent(id, 1L));
        LinkLayer layer = settings.linkLayer(links, daemons, olderNodes, votes, detectionChanges);
        if (layer.totalVotes() == 0) {
            throw new PlanFormatException("at least one node must have a vote");
        }
        return layer;
    }

    private void checkLinkLayerLine(String keyword, Collection<Integer> named) throws PlanFormatException {
        checkNodes(keyword, named);
        if (links == 0 && !named.isEmpty()) {
            throw new PlanFormatException("\"" + keyword + "\" needs the link layer; add \"links 1\"");
        }
    }

    private void checkLinks(Action action) throws PlanFormatException {
        if (action instanceof PathActions.When when) {
            checkLinks(when.action());
        } else if (action instanceof PathActions.ChangeLink change && change.link() >= links) {
            throw new PlanFormatException("\"" + action + "\" needs \"links " + (change.link() + 1) + "\" or more");
        } else if (action instanceof PathActions.Reject reject && Math.max(0, reject.link()) >= links) {
            throw new PlanFormatException(
                    "\"" + action + "\" needs \"links " + Math.max(1, reject.link() + 1) + "\" or more");
        } else if (links == 0
                && (action instanceof PathActions.MessageFilter
                        || action instanceof HostActions.Detection
                        || action instanceof HostActions.StopClock)) {
            throw new PlanFormatException("\"" + action + "\" needs the link layer; add \"links 1\"");
        } else if (links > 0 && (action instanceof Action.Clock || action instanceof Action.Gone)) {
            throw new PlanFormatException("\"" + action + "\" cannot be used with the link layer");
        }
    }

    private void checkNodes(String line, Collection<Integer> named) throws PlanFormatException {
        for (int node : named) {
            if (node != Action.ANY && !nodes.contains(node)) {
                throw new PlanFormatException("\"" + line + "\": there is no node " + Integer.toUnsignedString(node));
            }
        }
    }
}
