package carousel.service.maglev.internal;

import carousel.api.maglev.DataPlane;
import carousel.api.maglev.ForwardingState;
import carousel.api.maglev.Verdict;
import carousel.service.maglev.internal.control.BackendChange;
import carousel.service.maglev.internal.control.Installer;
import carousel.service.maglev.internal.control.MaglevService;
import carousel.service.maglev.internal.control.MaglevService.Report;
import carousel.service.maglev.internal.control.NodeCondition;
import carousel.text.Json;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutionException;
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
            carousel:maglev [state]                          Shows the problems, data planes, addresses and backends.
            carousel:maglev table                            Shows a summary of each pool's lookup table.
            carousel:maglev flows                            Shows the flow and packet counts of each backend.
            carousel:maglev lookup SOURCE DESTINATION [udp]  Shows where a packet would be forwarded, and why.
            carousel:maglev replay IN OUT                    Forwards the packets of one pcap file into another.
            carousel:maglev drain BACKEND                    Gives a backend no new flows. It keeps its existing ones.
            carousel:maglev disable BACKEND                  Gives a backend no packets.
            carousel:maglev enable BACKEND                   Reverts drain and disable.
            carousel:maglev weight BACKEND WEIGHT            Sets a backend's share of the new flows, 0 to 65535.
            carousel maglev import FILE...                   Translates keepalived.conf. Run it outside the shell.

            BACKEND is a backend's name or address. POOL/BACKEND limits the change to one pool.
            --json   Prints JSON. Available for state, table, flows and lookup.

            Example: carousel:maglev lookup 10.9.1.5:51000 192.0.2.10:80
            "way" is a deprecated alias of "lookup".""";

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
            throws IOException, InterruptedException, ExecutionException {
        List<String> operands = new ArrayList<>(List.of(commandLine));
        boolean json = operands.removeIf("--json"::equals);
        String subcommand = operands.isEmpty() ? "state" : operands.get(0);
        int count = Math.max(1, operands.size());
        if (subcommand.equals("--help") || subcommand.equals("-h")) {
            return USAGE;
        }
        boolean isValid = switch (subcommand) {
            case "state", "table", "flows" -> count == 1;
            case "lookup", "way" -> count == 3 || count == 4;
            case "replay", "weight" -> count == 3 && !json;
            case "drain", "disable", "enable" -> count == 2 && !json;
            default -> false;
        };
        if (!isValid) {
            throw new IllegalArgumentException("Invalid arguments. Usage:\n" + USAGE);
        }
        return switch (subcommand) {
            case "drain" -> change(BackendChange.drain(operands.get(1)));
            case "disable" -> change(BackendChange.disable(operands.get(1)));
            case "enable" -> change(BackendChange.enable(operands.get(1)));
            case "weight" -> change(BackendChange.weight(operands.get(1), operands.get(2)));
            default -> inspect(subcommand, operands, json);
        };
    }

    private String change(BackendChange change) throws InterruptedException, ExecutionException {
        try {
            return service.change(change).get();
        } catch (ExecutionException e) {
            if (e.getCause() instanceof RuntimeException rejection) {
                throw rejection;
            }
            throw e;
        }
    }

    private String inspect(String subcommand, List<String> operands, boolean json)
            throws IOException, InterruptedException, ExecutionException {
        NodeCondition condition = installer.condition();
        Report report = service.report().get();
        if (condition == null) {
            throw new IllegalStateException(
                    report.problem().isEmpty()
                            ? MaglevService.NOT_CONFIGURED
                            : "The load balancer's configuration is not in effect yet. " + report.problem());
        }
        ForwardingState state = condition.readiness().state();
        return switch (subcommand) {
            case "table" -> json ? Json.line(TableView.json(installer.pools())) : TableView.text(installer.pools());
            case "flows" -> {
                FlowView view = new FlowView(state, installer.counters());
                yield json ? Json.line(view.json()) : view.text();
            }
            case "lookup", "way" -> {
                FlowQuery query = FlowQuery.parse(
                        operands.get(1), operands.get(2), operands.size() == 4 ? operands.get(3) : "tcp");
                if (query.usesNat(state)) {
                    throw new IllegalArgumentException("The kernel selects the backend for an address with NAT. "
                            + "\"conntrack -L\" lists its connections.");
                }
                LookupView view = lookup(query.packet(), state);
                yield json ? Json.line(view.json()) : view.text();
            }
            case "replay" -> Replay.run(operands.get(1), operands.get(2), state);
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
