package carousel.itest.simulator.command;

import carousel.itest.simulator.ProductLog;
import carousel.itest.simulator.SimulatedNode;
import carousel.itest.simulator.Simulation;
import carousel.itest.simulator.plan.Experiment;
import carousel.itest.simulator.plan.FaultShape;
import carousel.itest.simulator.plan.Plan;
import carousel.itest.simulator.plan.PlanFormatException;
import carousel.itest.simulator.plan.PlanReader;
import carousel.itest.simulator.plan.ShapeWriter;
import carousel.itest.simulator.release.ReleaseCriterion;
import carousel.totem.internal.TotemComponent;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** Runs simulations of a Totem ring and checks them. */
@Command(
        name = "./carousel simulate",
        description = {
            "Simulates a ring on a faulty network in virtual time, and checks every property of"
                    + " bundles/totem/spec/totem-checklist.md while it runs. The seed determines the whole run.",
            "",
            "Without a scenario, the nodes, their settings, the traffic and the faults are random."
        },
        footer = {
            "",
            "Each line of a scenario file has a keyword and its values; # starts a comment:",
            "  nodes 3                          the number of nodes, or their ids: nodes 1 7 65535",
            "  seconds 60                       or: minutes 10",
            "  set token 1000                   a setting of corosync.conf's totem section",
            "  traffic 20/s 50..200             the rate and message sizes of each node; or: traffic none",
            "  delay exponential 0.2..3 ms      or uniform, normal",
            "  faults mixed                     adds random faults",
            "  links 2                          runs knet below the ring, with that many links",
            "  daemons 1 2                      these nodes behave like Corosync daemons; needs links",
            "  older 3                          these nodes run the previous release; needs links",
            "  votes 1=3 2=0                    the votes of the nodes that do not have 1; needs links",
            "  probe 2 64                       measures stalls and latency with messages of 64 bytes from node 2",
            "  at 5 crash 3                     runs an action at that second; at 5..8 picks a random time",
            "  every 2..5 between 10..40 ACTION repeats an action",
            "Actions: start NODE|all [without-disk], crash, restart, leave NODE|random, pause NODE 500 ms,",
            "clock NODE +1000 ms, send NODE BYTES, partition 1 2 | 3, cut 1 > 3, heal, loss 5%% [from 1] [to 2],",
            "duplicate 10%% x2, reorder 30%% 50 ms, delay ..., corrupt 1%% [anywhere], mend, tell WORDS,",
            "poweroff NODE, separate 1 2 | 4 5, slow NODE 1500..3000 ms, blackhole BYTES [from 1] [to 2],",
            "unplug|disable|enable NODE link 0, when NODE gather|commit|recovery|operational ACTION,",
            "reject NODE [link 0] [drop-outgoing], drift NODE -1%%, filter BYTES [from 1] [to 2],",
            "suspend|freeze NODE 500 ms, detection NODE tolerant|adaptive|default.",
            "See itests/simulator/spec/simulator.md for details."
        },
        mixinStandardHelpOptions = true,
        sortOptions = false,
        usageHelpAutoWidth = true,
        exitCodeListHeading = "%nExit status:%n",
        exitCodeList = {
            "0:every property held; --links --seeds and --release allow rare misses",
            "1:a property was violated, or a row of a table missed its requirement",
            "2:usage error"
        })
public final class SimulateCommand implements Callable<Integer> {
    private static final int VIOLATED = 1;
    private static final int USAGE_ERROR = 2;
    private static final int STANDARD_NODES = 5;
    private static final long MINUTE_MILLIS = 60_000;
    private static final int MAX_LANES = 8;
    private static final int MAX_SATELLITES = 100;
    private static final double MAX_MINUTES = 100_000;
    private static final Set<String> TOLERANCE_OPTIONS =
            Set.of("--tolerance-table", "--nodes", "--seed", "--seeds", "--first", "--interactive");

    @Option(
            names = "--nodes",
            paramLabel = "N",
            description = "number of nodes, 1 to 384; default: from the scenario, or random")
    private @Nullable Integer nodes;

    @Option(names = "--satellites", paramLabel = "N", description = "number of satellites, 0 to 100; default: none")
    private int satellites;

    @Option(names = "--seed", paramLabel = "N", description = "seed of all random choices; default: 1")
    private @Nullable Long seed;

    @Option(
            names = "--minutes",
            paramLabel = "M",
            description = "simulated duration, may be a fraction; default: from the scenario, or 1")
    private @Nullable Double minutes;

    @Option(names = "--scenario", paramLabel = "FILE", description = "run this scenario file (see below)")
    private @Nullable Path scenario;

    @Option(names = "--no-faults", description = "run a healthy ring with light traffic instead of a scenario")
    private boolean noFaults;

    @Option(
            names = "--links",
            description = "run knet below the ring, with random partial failures; default: 3 minutes")
    private boolean links;

    @Option(
            names = "--fault",
            paramLabel = "NAME",
            split = ",",
            description =
                    "run the standard scenario of a fault, with knet and 5 nodes by default: ${COMPLETION-CANDIDATES}")
    private List<FaultShape> faults = List.of();

    @Option(
            names = "--fault-table",
            description = "measure all standard faults, or those of --fault, and check their time limits")
    private boolean faultTable;

    @Option(names = "--no-baseline", description = "omit the column for Corosync's timing from --fault-table")
    private boolean noBaseline;

    @Option(names = "--tolerant", description = "use failure_detection: tolerant with --fault or --fault-table")
    private boolean tolerant;

    @Option(
            names = "--tolerance-table",
            description = "check that tolerant nodes survive the pauses and outages that Corosync's timing survives")
    private boolean toleranceTable;

    @Option(
            names = "--daemons",
            paramLabel = "ID",
            split = ",",
            description = "nodes that behave like Corosync daemons, with --links, --fault or --fault-table")
    private List<Integer> daemons = List.of();

    @Option(names = "--print-scenario", description = "print the scenario of --links or --fault instead of running it")
    private boolean printScenario;

    @Option(names = "--seeds", paramLabel = "N", description = "run this many seeds, on all cores")
    private @Nullable Integer seeds;

    @Option(names = "--first", paramLabel = "SEED", description = "first seed for --seeds; default: 1")
    private @Nullable Long first;

    @Option(names = "--strict", description = "fail --links --seeds for any miss, even if a release allows it")
    private boolean strict;

    @Option(
            names = "--release",
            paramLabel = "VERSION",
            description = "check the release criterion with the 3,000 link seeds of this version")
    private @Nullable String release;

    @Option(names = "--log", paramLabel = "FILE", description = "write every event and datagram to a file")
    private @Nullable Path log;

    @Option(names = "--story", paramLabel = "FILE", description = "write a short log for learning the protocol")
    private @Nullable Path story;

    @Option(names = "--svg", paramLabel = "FILE", description = "write a sequence diagram of the last datagrams")
    private @Nullable Path svg;

    @Option(names = "--interactive", hidden = true, description = "standard error is a terminal")
    private boolean interactive;

    @Spec
    private CommandLine.Model.CommandSpec spec = CommandLine.Model.CommandSpec.create();

    private List<String> scenarioLines = List.of();

    SimulateCommand() {}

    /** Runs the simulations and exits with their status. */
    public static void main(String[] arguments) {
        System.exit(commandLine().execute(arguments));
    }

    /** Creates the command line parser. */
    static CommandLine commandLine() {
        return new CommandLine(new SimulateCommand()).setParameterExceptionHandler((usageError, arguments) -> {
            usageError
                    .getCommandLine()
                    .getErr()
                    .println("carousel simulate: " + usageError.getMessage() + " (see \"./carousel simulate --help\")");
            return USAGE_ERROR;
        });
    }

    @Override
    public Integer call() throws InterruptedException {
        check();
        if (release != null) {
            return runRelease(release);
        }
        if (toleranceTable) {
            ToleranceTable table = new ToleranceTable(this::generatedPlan, standardNodeCount(), tableSeeds());
            return table.print(spec.commandLine().getOut(), spec.commandLine().getErr()) ? 0 : VIOLATED;
        }
        if (faultTable) {
            return runFaultTable();
        }
        plan(1); // reports errors in the scenario before anything runs
        if (printScenario) {
            generatedScenario(seed == null ? 1 : seed)
                    .forEach(spec.commandLine().getOut()::println);
            return 0;
        }
        return seeds == null ? runOne(seed == null ? 1 : seed) : runSwarm(first == null ? 1 : first, seeds);
    }

    private void check() {
        Integer nodeCount = nodes;
        require(
                nodeCount == null || (nodeCount >= 1 && nodeCount <= PlanReader.MAX_NODES),
                "--nodes must be from 1 to 384");
        require(satellites >= 0 && satellites <= MAX_SATELLITES, "--satellites must be from 0 to 100");
        Double duration = minutes;
        require(
                duration == null || (duration > 0 && duration <= MAX_MINUTES),
                "--minutes must be above 0 and at most 100000");
        Integer seedCount = seeds;
        require(seedCount == null || seedCount > 0, "--seeds must be 1 or more");
        require(seedCount == null || seed == null, "--seed cannot be combined with --seeds; use --first");
        require(seedCount != null || first == null, "--first requires --seeds");
        require(seedCount == null || (log == null && svg == null), "--log and --svg cannot be combined with --seeds");
        require(seedCount == null || story == null, "--story cannot be combined with --seeds");
        require(scenario == null || !noFaults, "--no-faults cannot be combined with --scenario");
        checkLinkOptions();
        if (scenario != null) {
            try {
                scenarioLines = Files.readAllLines(scenario);
            } catch (IOException unreadable) {
                throw usageError("the scenario " + scenario + " cannot be read");
            }
        }
    }

    private void checkLinkOptions() {
        boolean isStandard = faultTable || !faults.isEmpty();
        boolean isGenerated = isStandard || links;
        require(
                !isGenerated || (scenario == null && !noFaults && !(isStandard && links)),
                "use only one of --scenario, --no-faults, --links and --fault or --fault-table");
        require(isGenerated || daemons.isEmpty(), "--daemons requires --links, --fault or --fault-table");
        require(!links || daemons.isEmpty() || nodes != null, "--daemons with --links requires --nodes");
        require(
                !printScenario || (isGenerated && !faultTable && seeds == null),
                "--print-scenario requires a single run of --links or --fault");
        require(faultTable || faults.size() <= 1, "more than one --fault requires --fault-table");
        require(isStandard || !tolerant, "--tolerant requires --fault or --fault-table");
        require(!tolerant || !noBaseline, "--tolerant needs the baseline for its limits; omit --no-baseline");
        require(
                !toleranceTable || (standardNodeCount() >= 3 && hasOnlyOptions(TOLERANCE_OPTIONS)),
                "--tolerance-table takes only --nodes (at least 3), --seed, --seeds and --first");
        require(faultTable || !noBaseline, "--no-baseline requires --fault-table");
        require(
                !faultTable || (log == null && svg == null && story == null && satellites == 0),
                "--fault-table cannot be combined with --log, --svg, --story or --satellites");
        require(!isGenerated || standardNodeCount() >= 3, "--links and --fault need at least 3 nodes");
        for (FaultShape fault : faults) {
            require(fault.fits(standardNodeCount()), "the fault " + fault + " needs at least 5 nodes");
        }
    }

    private int standardNodeCount() {
        return nodes == null ? STANDARD_NODES : nodes;
    }

    private long durationMillis(long defaultMillis) {
        return minutes == null ? defaultMillis : Math.max(1, (long) (minutes * MINUTE_MILLIS));
    }

    private List<String> generatedScenario(long forSeed) {
        return links
                ? ShapeWriter.random(forSeed, nodes == null ? 0 : nodes, daemons, durationMillis(3 * MINUTE_MILLIS))
                : standardScenario(faults.get(0), forSeed, daemons);
    }

    private List<String> standardScenario(FaultShape fault, long forSeed, List<Integer> daemonNodes) {
        List<String> lines = new ArrayList<>(
                ShapeWriter.standard(fault, forSeed, standardNodeCount(), daemonNodes, durationMillis(MINUTE_MILLIS)));
        if (tolerant) {
            lines.add("set failure_detection tolerant");
        }
        return lines;
    }

    private Plan generatedPlan(List<String> lines) {
        try {
            return PlanReader.read(lines, 0, 0);
        } catch (PlanFormatException wrong) {
            throw usageError(String.valueOf(wrong.getMessage()));
        }
    }

    private int runRelease(String version) {
        require(hasOnlyOptions(Set.of("--release", "--interactive")), "--release takes no other option");
        long firstSeed;
        try {
            firstSeed = ReleaseCriterion.firstSeed(version);
        } catch (IllegalArgumentException wrong) {
            throw usageError(String.valueOf(wrong.getMessage()));
        }
        String terminal = interactive ? " --interactive" : "";
        boolean passed = ReleaseRun.run(
                firstSeed,
                this::generatedPlan,
                options -> commandLine().execute((options + terminal).split(" ", -1)),
                spec.commandLine().getOut());
        return passed ? 0 : VIOLATED;
    }

    private boolean hasOnlyOptions(Set<String> names) {
        return spec.commandLine().getParseResult().matchedOptions().stream()
                .allMatch(option -> names.contains(option.longestName()));
    }

    private int runFaultTable() {
        List<FaultShape> shapes = faults.isEmpty()
                ? Stream.of(FaultShape.values())
                        .filter(shape -> shape.fits(standardNodeCount()))
                        .toList()
                : faults;
        generatedPlan(standardScenario(shapes.get(0), 1, daemons)); // reports errors before anything is printed
        FaultTable table = new FaultTable(
                (shape, each, daemonNodes) ->
                        Outcome.of(experiment(generatedPlan(standardScenario(shape, each, daemonNodes)), each), each),
                tableSeeds(),
                standardNodeCount(),
                daemons,
                (outcome, shape, daemonNodes) ->
                        printViolation(outcome, replay(outcome.seed(), List.of(shape), daemonNodes)));
        return table.print(spec.commandLine().getOut(), shapes, !noBaseline, tolerant) ? 0 : VIOLATED;
    }

    private List<Long> tableSeeds() {
        long firstSeed = Objects.requireNonNullElse(seed, Objects.requireNonNullElse(first, 1L));
        return LongStream.range(0, seeds == null ? 1 : seeds)
                .mapToObj(i -> firstSeed + i)
                .toList();
    }

    private void require(boolean holds, String message) {
        if (!holds) {
            throw usageError(message);
        }
    }

    private ParameterException usageError(String message) {
        return new ParameterException(spec.commandLine(), message);
    }

    private Plan plan(long forSeed) {
        int nodeCount = nodes == null ? 0 : nodes;
        if (links || !faults.isEmpty()) {
            return generatedPlan(generatedScenario(forSeed));
        }
        if (scenario != null) {
            try {
                return PlanReader.read(scenarioLines, nodeCount, durationMillis(0));
            } catch (PlanFormatException wrong) {
                throw usageError(scenario + ", " + wrong.getMessage());
            }
        }
        long duration = durationMillis(MINUTE_MILLIS);
        return noFaults
                ? Plan.quiet(nodeCount > 0 ? nodeCount : 3, duration)
                : Plan.mixed(forSeed, nodeCount, duration);
    }

    private Experiment experiment(Plan plan, long forSeed) {
        try {
            Experiment experiment = new Experiment(plan, forSeed, new TotemComponent(plan.start()));
            return satellites == 0 ? experiment : experiment.withSatellites(satellites);
        } catch (IllegalArgumentException badSetting) {
            throw usageError(String.valueOf(badSetting.getMessage()));
        }
    }

    private int runOne(long forSeed) {
        Experiment experiment = experiment(plan(forSeed), forSeed);
        Simulation simulation = experiment.simulation();
        Traces traces = new Traces();
        ChartRecorder recorder = new ChartRecorder(simulation);
        if (svg != null) {
            traces.add(recorder);
        }
        StringWriter storyText = new StringWriter();
        StoryWriter storyWriter = new StoryWriter(
                new PrintWriter(storyText), simulation, experiment.hasNarration(), experiment.durationMillis());
        if (story != null) {
            traces.add(storyWriter);
        }
        Outcome outcome;
        try (PrintWriter writer = log == null
                ? new PrintWriter(PrintWriter.nullWriter())
                : new PrintWriter(Files.newBufferedWriter(log, StandardCharsets.UTF_8))) {
            EventLog eventLog = new EventLog(writer, simulation);
            if (log != null) {
                traces.add(eventLog);
                ProductLog.capture(eventLog::logged);
            }
            traces.attachTo(simulation);
            outcome = Outcome.of(experiment, forSeed);
            eventLog.flush();
        } catch (IOException unwritable) {
            throw usageError("the log " + log + " cannot be written");
        } finally {
            ProductLog.capture(null);
        }
        PrintWriter out = spec.commandLine().getOut();
        out.println("seed " + forSeed + ", " + simulation.nodes().size() + " nodes: "
                + (outcome.violation() == null ? "every property held" : "VIOLATION"));
        out.print(Report.of(outcome));
        outcome.compareMisses().ifPresent(missed -> out.println("  misses    " + missed.summary()));
        out.flush();
        if (svg != null) {
            draw(svg, outcome, recorder);
        }
        if (story != null) {
            storyWriter.flush();
            write(story, "story", storyText.toString());
        }
        if (outcome.violation() != null) {
            printViolation(outcome);
            return VIOLATED;
        }
        return 0;
    }

    private void draw(Path file, Outcome outcome, ChartRecorder recorder) {
        List<Integer> all = outcome.experiment().simulation().nodes().stream()
                .map(SimulatedNode::id)
                .toList();
        List<ChartRow> rows = recorder.rows();
        String title = "seed " + outcome.seed() + ", to "
                + String.format(Locale.ROOT, "%.3f s", outcome.simulatedSeconds())
                + (outcome.violation() == null ? "" : ": " + outcome.summary());
        write(file, "diagram", SequenceChart.draw(title, SequenceChart.lanes(all, rows, MAX_LANES), rows));
    }

    private void write(Path file, String what, String text) {
        try {
            Files.writeString(file, text);
        } catch (IOException unwritable) {
            throw usageError("the " + what + " " + file + " cannot be written");
        }
    }

    private int runSwarm(long firstSeed, int count) throws InterruptedException {
        long begin = System.nanoTime();
        SwarmRun swarm = new SwarmRun(
                each -> Outcome.of(experiment(plan(each), each), each),
                firstSeed,
                count,
                links && !strict,
                spec.commandLine().getErr(),
                interactive);
        List<Outcome> violations = swarm.run(Runtime.getRuntime().availableProcessors());
        double wallSeconds = (System.nanoTime() - begin) / 1e9;
        violations.forEach(this::printViolation);
        return swarm.printSummary(spec.commandLine().getOut(), wallSeconds) ? 0 : VIOLATED;
    }

    private void printViolation(Outcome outcome) {
        printViolation(outcome, replay(outcome.seed(), faults, daemons));
    }

    private void printViolation(Outcome outcome, String replay) {
        PrintWriter err = spec.commandLine().getErr();
        Throwable violation = outcome.violation();
        if (violation instanceof AssertionError) {
            err.println(violation.getMessage());
            if (violation.getCause() != null) {
                violation.getCause().printStackTrace(err);
            }
        } else if (violation != null) {
            violation.printStackTrace(err);
        }
        err.println("replay: " + replay);
        err.flush();
    }

    /** Returns the command that repeats a run. */
    private String replay(long forSeed, List<FaultShape> shapes, List<Integer> daemonNodes) {
        return "./carousel simulate --seed " + forSeed
                + (nodes == null ? "" : " --nodes " + nodes)
                + (satellites == 0 ? "" : " --satellites " + satellites)
                + (minutes == null ? "" : " --minutes " + minutes)
                + (scenario == null ? "" : " --scenario " + scenario)
                + (noFaults ? " --no-faults" : "") + (links ? " --links" : "") + (tolerant ? " --tolerant" : "")
                + listOption("--fault", shapes)
                + listOption("--daemons", daemonNodes);
    }

    private static String listOption(String name, List<?> values) {
        return values.isEmpty()
                ? ""
                : " " + name + " " + values.stream().map(String::valueOf).collect(Collectors.joining(","));
    }
}
