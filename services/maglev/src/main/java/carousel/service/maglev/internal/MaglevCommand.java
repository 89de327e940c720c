package carousel.service.maglev.internal;

import carousel.api.internal.maglev.DataPlane;
import carousel.api.internal.maglev.ForwardingState;
import carousel.api.internal.maglev.Verdict;
import carousel.common.log.Futures;
import carousel.service.maglev.internal.common.control.BackendChange;
import carousel.service.maglev.internal.common.control.MaglevService;
import carousel.service.maglev.internal.common.control.MaglevService.Report;
import carousel.service.maglev.internal.common.reconcile.Installer;
import carousel.service.maglev.internal.common.reconcile.NodeCondition;
import carousel.text.command.CommandFailure;
import carousel.text.command.CommandLine;
import carousel.text.json.Json;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.apache.felix.service.command.Descriptor;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.ConfigurationPolicy;
import org.osgi.service.component.annotations.Reference;

/** The shell command {@code carousel:maglev}. */
@Component(
        configurationPolicy = ConfigurationPolicy.IGNORE,
        service = MaglevCommand.class,
        property = {"osgi.command.scope=carousel", "osgi.command.function=maglev"})
public final class MaglevCommand {
    private static final String USAGE = """
            Shows the load balancer, and takes backends out of service or back in.

            Usage:
              maglev [state] [--json]       Show the problems, data planes, addresses and backends.
              maglev table [--json]         Show a summary of each pool's lookup table.
              maglev flows [--json]         Show the flow and packet counts of each backend.
              maglev lookup SOURCE DESTINATION [PROTOCOL] [--json]
                                            Show where a packet would be forwarded, and why.
              maglev replay FILE FILE       Forward the packets of the first pcap file into the second.
              maglev drain BACKEND          Give a backend no new flows. It keeps its existing ones.
              maglev disable BACKEND        Give a backend no packets.
              maglev enable BACKEND         Revert drain and disable.
              maglev weight BACKEND WEIGHT  Set a backend's share of the new flows, 0 to 65535.

            BACKEND is a backend's name or address. POOL/BACKEND limits the change to one pool.
            PROTOCOL is tcp (default) or udp.
            Outside the shell, "carousel maglev import FILE..." translates keepalived.conf.

            Options:
              --json  Print JSON.

            Examples:
              maglev lookup 10.9.1.5:51000 192.0.2.10:80
              maglev drain web/10.77.0.11""";

    private static final long REPORT_TIMEOUT_SECONDS = 5;

    private final Installer installer;
    private final MaglevService service;

    @Activate
    public MaglevCommand(@Reference MaglevComponent maglev) {
        this(maglev.installer(), maglev.service());
    }

    MaglevCommand(Installer installer, MaglevService service) {
        this.installer = installer;
        this.service = service;
    }

    @Descriptor(USAGE)
    public String maglev(@Descriptor("options") String[] commandLine)
            throws CommandFailure, IOException, InterruptedException, ExecutionException {
        CommandLine line = CommandLine.parse(USAGE, commandLine);
        if (line.isHelp()) {
            return USAGE;
        }
        String subcommand = line.subcommand();
        List<String> operands = line.operands();
        return switch (subcommand) {
            case "drain" -> change(BackendChange.drain(operands.get(0)));
            case "disable" -> change(BackendChange.disable(operands.get(0)));
            case "enable" -> change(BackendChange.enable(operands.get(0)));
            case "weight" -> change(BackendChange.weight(operands.get(0), operands.get(1)));
            default -> inspect(subcommand, operands, line.isJson());
        };
    }

    private String change(BackendChange change) throws InterruptedException, ExecutionException {
        try {
            return service.change(change).get();
        } catch (ExecutionException e) {
            if (Futures.cause(e) instanceof RuntimeException rejection) {
                throw rejection;
            }
            throw e;
        }
    }

    private Report awaitReport() throws InterruptedException, ExecutionException {
        try {
            return service.report().get(REPORT_TIMEOUT_SECONDS, TimeUnit.SECONDS);
        } catch (TimeoutException e) {
            throw new IllegalStateException(
                    "The load balancer's state is unknown, because the node did not respond within "
                            + REPORT_TIMEOUT_SECONDS + " s. Try again, and see \"carousel status\".",
                    e);
        }
    }

    private String inspect(String subcommand, List<String> operands, boolean json)
            throws IOException, InterruptedException, ExecutionException {
        NodeCondition condition = installer.condition();
        Report report = awaitReport();
        if (condition == null) {
            throw new IllegalStateException(
                    report.problem().isEmpty()
                            ? service.whyInactive()
                            : "The load balancer's configuration is not in effect yet. " + report.problem());
        }
        ForwardingState state = condition.readiness().state();
        return switch (subcommand) {
            case "table" -> json ? Json.line(TableView.json(installer.pools())) : TableView.text(installer.pools());
            case "flows" -> {
                FlowView view = new FlowView(state, installer.counters());
                yield json ? Json.line(view.json()) : view.text();
            }
            case "lookup" -> {
                FlowQuery query = FlowQuery.parse(
                        operands.get(0), operands.get(1), operands.size() == 3 ? operands.get(2) : "tcp");
                if (query.usesNat(state)) {
                    throw new IllegalArgumentException("The kernel selects the backend for an address with NAT. "
                            + "\"conntrack -L\" lists its connections.");
                }
                LookupView view = lookup(query.packet(), state);
                yield json ? Json.line(view.json()) : view.text();
            }
            case "replay" -> Replay.run(operands.get(0), operands.get(1), state);
            default -> {
                StateView view = new StateView(condition, report, installer.counters());
                yield json ? Json.line(view.json()) : view.text();
            }
        };
    }

    /** Queries the data planes in the order in which a packet passes through them. */
    private LookupView lookup(ByteBuffer packet, ForwardingState state) {
        List<DataPlane> planes = installer.planes();
        for (int i = planes.size() - 1; i >= 0 && !state.addresses().isEmpty(); i--) {
            Verdict verdict = planes.get(i).trace(packet);
            if (!(verdict instanceof Verdict.Passed)) {
                return new LookupView(verdict, planes.get(i).name(), state);
            }
        }
        return new LookupView(new Verdict.Passed(), "", state);
    }
}
