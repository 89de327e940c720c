package carousel.itest.simulator.plan;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import carousel.itest.simulator.DetectionSetting;
import carousel.itest.simulator.EvictionTimes;
import carousel.itest.simulator.LinkLayer;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class PlanReaderTest {
    @ParameterizedTest
    @ValueSource(
            strings = {
                "start all",
                "start 3 without-disk",
                "crash random",
                "restart 2",
                "leave 1",
                "pause 2 500 ms",
                "clock random -3600000 ms",
                "clock 1 +5 ms",
                "send 2 100000",
                "partition 1 2 | 3",
                "cut 1 > 3",
                "heal",
                "mend",
                "loss 5%",
                "loss 12.5% from 1 to 2",
                "loss 100% to 3",
                "duplicate 10% x3",
                "reorder 30% 50 ms",
                "delay exponential 0.2..3.5 ms",
                "poweroff 2",
                "separate 1 | 2 3",
                "slow 3 1500..3000 ms",
                "blackhole 1000",
                "blackhole 600 from 1 to 2",
                "when 1 commit partition 2 | 3",
                "reject 3",
                "reject 3 link 1 drop-outgoing",
                "drift 2 -0.25%",
                "drift 2 +1.0%",
                "corrupt 1%",
                "corrupt 0.1% anywhere",
                "filter 1000 from 1 to 2",
                "suspend 1 500 ms",
                "freeze 1 500 ms",
                "detection 1 tolerant",
                "tell the ring has been idle, so far"
            })
    void printsEachActionAsItWasParsed(String text) throws PlanFormatException {
        Plan plan = PlanReader.read(
                List.of(text.matches("(reject|filter|suspend|freeze|detection) .*") ? "links 2" : "", "at 1 " + text),
                0,
                0);
        assertEquals(text, plan.steps().get(0).action().toString());
    }

    @Test
    void derivesTheTimesOfTheLinkLayerLikeTheEngine() throws PlanFormatException {
        List<String> lines = List.of("nodes 5", "links 2", "daemons 4 5", "older 1", "votes 2=3 5=0", "set token 1000");
        Plan plan = PlanReader.read(lines, 0, 0);
        SortedMap<Integer, Long> weighted = new TreeMap<>(Map.of(1, 1L, 2, 3L, 3, 1L, 4, 1L, 5, 0L));
        assertEquals(
                new LinkLayer(
                        2,
                        Set.of(4, 5),
                        Set.of(1),
                        Set.of(),
                        weighted,
                        1000,
                        new EvictionTimes(1000, 6490, DetectionSetting.ADAPTIVE, false),
                        10_000),
                plan.linkLayer());
        assertEquals(2950, plan.nodes().get(0).tokenMillis());

        List<String> explicit = List.of("nodes 5", "links 1", "set token_coefficient 100", "set consensus 4000");
        assertEquals(
                7300,
                Objects.requireNonNull(PlanReader.read(explicit, 0, 0).linkLayer())
                        .times()
                        .adaptiveMillis());
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
                    daemons 1; older 1|a node cannot be in both "daemons" and "older"
                    votes 1=0 2=0 3=0|at least one node must have a vote
                    votes 4=1|"votes": there is no node 4
                    votes 1=1.5|line 2: "1=1.5" is not a node with its votes, such as 1=3
                    at 5 reject 1 link 1|"reject 1 link 1" needs "links 2" or more
                    """)
    void reportsErrorsInScenariosWithLinks(String lines, String message) {
        List<String> scenario = List.of(("links 1;" + lines).split(";", -1));
        assertEquals(
                message,
                assertThrows(PlanFormatException.class, () -> PlanReader.read(scenario, 0, 0))
                        .getMessage());
    }

    @Test
    void parsesSettingsTrafficAndSchedules() throws PlanFormatException {
        Plan plan = PlanReader.read(
                List.of(
                        "  nodes 9 4294967295 # two",
                        "minutes 0.5",
                        "set token 1000",
                        "set max_messages 5",
                        "set cancel_token_hold_on_retransmit yes",
                        "traffic 20/s 50..100",
                        "delay normal 1..2 ms",
                        "faults mixed",
                        "at 1.5..2 heal",
                        "every 2..5 between 10..40 crash random"),
                0,
                0);
        assertEquals(
                List.of(9, -1), plan.nodes().stream().map(node -> node.nodeId()).toList());
        assertEquals(30_000, plan.durationMillis());
        assertEquals(1000, plan.nodes().get(1).tokenMillis());
        assertEquals(238, plan.nodes().get(1).tokenRetransmitMillis());
        assertEquals(5, plan.nodes().get(0).maxMessages());
        assertEquals(true, plan.nodes().get(0).cancelTokenHoldOnRetransmit());
        assertEquals(20, plan.messagesPerSecond());
        assertEquals(50, plan.minBytes());
        assertEquals(100, plan.maxBytes());
        assertEquals("delay normal 1..2 ms", plan.delay().toString());
        assertEquals(true, plan.mixedFaults());
        assertEquals(new Step(1500, 2000, 0, 0, new Action.Heal()), plan.steps().get(0));
        assertEquals(
                new Step(10_000, 40_000, 2000, 5000, new Action.Crash(Action.ANY)),
                plan.steps().get(1));
        assertEquals(4, PlanReader.read(List.of("nodes 2"), 4, 0).nodes().size());
        assertEquals(7, PlanReader.read(List.of("seconds 2"), 0, 7).durationMillis());
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
                    nodes 0|line 1: 0 is not a node id
                    nodes 500|line 1: the number of nodes must be from 1 to 384
                    nodes 1 1|line 1: node ids must be distinct, and at most 384 are allowed
                    nodes x|line 1: "x" is not a node id
                    hello|line 1: unknown keyword "hello"
                    at|line 1: the time is missing at the end
                    at 5|line 1: an action is missing at the end
                    at five heal|line 1: the time is "five", not a number
                    at 5 heal now|line 1: unexpected "now" at the end of the line
                    at 5..4 heal|line 1: the time ends before it begins: 5..4
                    at 5 pause 1 500|line 1: "ms" is missing at the end
                    at 5 loss 5|line 1: "5" is not a percentage such as 5%
                    at 5 loss 101%|line 1: a percentage is 101, it must be from 0 to 100
                    at 5 partition 1 |line 1: a side of the partition has no node
                    at 5 delay long 1..2 ms|line 1: unknown delay distribution "long"; use uniform, exponential or normal
                    set tokn 5|line 1: unknown setting "tokn"
                    set token five|line 1: token is "five", not a whole number
                    traffic 5|line 1: "5" is not a rate such as 20/s
                    daemons 1|"daemons" needs the link layer; add "links 1"
                    older 1|"older" needs the link layer; add "links 1"
                    votes 1=2|"votes" needs the link layer; add "links 1"
                    at 5 reject 1|"reject 1" needs "links 1" or more
                    at 5 drift 1 -100%|line 1: a percentage is -100, it must be from -90 to 90
                    probe 4 64|"probe": there is no node 4
                    at 5 unplug 1 link 1|"unplug 1 link 1" needs "links 2" or more
                    at 5 when 1 idle heal|line 1: unknown state "idle"; use operational, gather, commit or recovery
                    at 5 crash 4|"crash 4": there is no node 4
                    """)
    void reportsSyntaxErrors(String line, String message) {
        String text = line.equals("at 5 partition 1") ? "at 5 partition 1 |" : line;
        PlanFormatException wrong = assertThrows(PlanFormatException.class, () -> PlanReader.read(List.of(text), 0, 0));
        assertEquals(message, wrong.getMessage());
    }
}
