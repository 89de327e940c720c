package carousel.itest.simulator.plan;

import carousel.api.internal.knet.Knet;
import carousel.api.totem.RingState;
import carousel.itest.simulator.DelayShape;
import carousel.itest.simulator.DetectionSetting;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/** Reads actions, as their own text writes them. */
final class ActionReader {
    private static final long MAX_MILLIS = 1_000_000_000;
    private static final int MAX_MESSAGE_BYTES = 1_000_000;
    private static final int MAX_COPIES = 100;
    private static final int MAX_DRIFT_PERCENT = 90;

    private ActionReader() {}

    static Action read(LineScanner words) throws PlanFormatException {
        String verb = words.word("an action");
        Action action = switch (verb) {
            case "start" -> new Action.Start(words.nodeOr("all"), words.takeIf("without-disk"));
            case "crash" -> new Action.Crash(words.nodeOr("random"));
            case "gone" -> new Action.Gone(words.nodeOr("random"));
            case "restart" -> new Action.Restart(words.nodeOr("random"));
            case "leave" -> new Action.Leave(words.nodeOr("random"));
            case "pause" -> new Action.Pause(words.nodeOr("random"), millis(words, 0));
            case "suspend", "freeze" ->
                new HostActions.StopClock(words.node(), millis(words, 0), verb.equals("suspend"));
            case "detection" -> new HostActions.Detection(words.node(), detection(words));
            case "backlog" -> new PathActions.Backlog(words.node(), millis(words, 0));
            case "clock" -> new Action.Clock(words.nodeOr("random"), millis(words, -MAX_MILLIS));
            case "send" ->
                new Action.Send(
                        words.nodeOr("random"), (int) words.integer("the length of a message", 1, MAX_MESSAGE_BYTES));
            case "partition" -> new Action.Partition(sides(words));
            case "poweroff" -> new PathActions.PowerOff(words.node());
            case "separate" -> separate(words);
            case "slow" -> slow(words);
            case "blackhole" ->
                new PathActions.BlackHole(
                        (int) words.integer("the packet size", 1, MAX_MESSAGE_BYTES),
                        end(words, "from"),
                        end(words, "to"));
            case "filter" ->
                new PathActions.MessageFilter(
                        (int) words.integer("the message size", 0, MAX_MESSAGE_BYTES),
                        end(words, "from"),
                        end(words, "to"));
            case "unplug", "disable", "enable" -> changeLink(verb, words);
            case "reject" -> reject(words);
            case "drift" -> new PathActions.Drift(words.node(), words.percent(-MAX_DRIFT_PERCENT, MAX_DRIFT_PERCENT));
            case "when" -> new PathActions.When(words.node(), state(words), read(words));
            case "cut" -> cut(words);
            case "heal" -> new Action.Heal();
            case "restore", "mend" -> new Action.RestoreLinks();
            case "loss" -> loss(words);
            case "duplicate" -> new Action.Duplicate(words.share(), copies(words));
            case "reorder" -> new Action.Reorder(words.share(), words.millisRangeInNanos("a time")[1]);
            case "delay" -> delay(words);
            case "note", "tell" -> new Action.LogNote(words.rest());
            case "corrupt" -> new Action.Corrupt(words.share(), words.takeIf("anywhere"));
            default -> throw new PlanFormatException("unknown action \"" + verb + "\"");
        };
        words.end();
        return action;
    }

    /** Reads a value of {@code failure_detection}. */
    static DetectionSetting detection(LineScanner words) throws PlanFormatException {
        String value = words.word("tolerant, adaptive or default");
        for (DetectionSetting setting : DetectionSetting.values()) {
            if (setting.toString().equals(value)) {
                return setting;
            }
        }
        throw new PlanFormatException(
                "failure_detection is \"" + value + "\"; use tolerant, adaptive or default, or the line \"daemons\"");
    }

    private static long millis(LineScanner words, long min) throws PlanFormatException {
        long millis = words.integer("a time", min, MAX_MILLIS);
        words.expect("ms");
        return millis;
    }

    private static List<List<Integer>> sides(LineScanner words) throws PlanFormatException {
        List<List<Integer>> sides = new ArrayList<>();
        List<Integer> side = new ArrayList<>();
        while (words.hasMore()) {
            if (words.takeIf("|")) {
                sides.add(side);
                side = new ArrayList<>();
            } else {
                side.add(words.node());
            }
        }
        sides.add(side);
        if (sides.stream().anyMatch(List::isEmpty)) {
            throw new PlanFormatException("a side of the partition has no node");
        }
        return sides;
    }

    private static Action cut(LineScanner words) throws PlanFormatException {
        int from = words.node();
        words.expect(">");
        return new Action.Cut(from, words.node());
    }

    private static Action loss(LineScanner words) throws PlanFormatException {
        double share = words.share();
        return new Action.Loss(share, end(words, "from"), end(words, "to"));
    }

    /** Reads an optional end of a path. */
    private static int end(LineScanner words, String keyword) throws PlanFormatException {
        return words.takeIf(keyword) ? words.node() : Action.ANY;
    }

    private static Action separate(LineScanner words) throws PlanFormatException {
        List<List<Integer>> sides = sides(words);
        if (sides.size() != 2) {
            throw new PlanFormatException("separate needs two groups of nodes, such as 1 2 | 4 5");
        }
        return new PathActions.Separate(sides.get(0), sides.get(1));
    }

    private static Action slow(LineScanner words) throws PlanFormatException {
        int node = words.node();
        long[] nanos = words.millisRangeInNanos("the delay");
        return new PathActions.Slow(node, nanos[0], nanos[1]);
    }

    private static Action changeLink(String verb, LineScanner words) throws PlanFormatException {
        int node = words.node();
        words.expect("link");
        return new PathActions.ChangeLink(
                PathActions.ChangeLink.Change.valueOf(verb.toUpperCase(Locale.ROOT)), node, (int)
                        words.integer("the link", 0, Knet.MAX_LINKS - 1));
    }

    private static Action reject(LineScanner words) throws PlanFormatException {
        int node = words.node();
        long link =
                words.takeIf("link") ? words.integer("the link", 0, Knet.MAX_LINKS - 1) : PathActions.Reject.ALL_LINKS;
        return new PathActions.Reject(node, (int) link, words.takeIf("drop-outgoing"));
    }

    private static RingState state(LineScanner words) throws PlanFormatException {
        String name = words.word("a state");
        for (RingState state : RingState.values()) {
            if (state.name().toLowerCase(Locale.ROOT).equals(name)) {
                return state;
            }
        }
        throw new PlanFormatException("unknown state \"" + name + "\"; use operational, gather, commit or recovery");
    }

    private static int copies(LineScanner words) throws PlanFormatException {
        if (!words.hasMore()) {
            return 1;
        }
        String word = words.word("a number of copies");
        if (!word.startsWith("x")) {
            throw new PlanFormatException("\"" + word + "\" is not a number of copies such as x2");
        }
        return (int) LineScanner.number("the number of copies", word.substring(1), 1, MAX_COPIES);
    }

    static Action.Delay delay(LineScanner words) throws PlanFormatException {
        String name = words.word("the delay distribution");
        for (DelayShape shape : DelayShape.values()) {
            if (shape.name().toLowerCase(Locale.ROOT).equals(name)) {
                long[] nanos = words.millisRangeInNanos("the delay");
                return new Action.Delay(shape, nanos[0], nanos[1]);
            }
        }
        throw new PlanFormatException(
                "unknown delay distribution \"" + name + "\"; use uniform, exponential or normal");
    }
}
