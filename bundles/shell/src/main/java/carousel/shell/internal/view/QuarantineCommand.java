package carousel.shell.internal.view;

import carousel.api.internal.NodeNames;
import carousel.api.node.Node;
import carousel.api.totem.QuarantinedNode;
import carousel.shell.internal.command.Responses;
import carousel.shell.internal.command.Usage;
import carousel.text.Printable;
import carousel.text.TextTable;
import carousel.text.command.CommandFailure;
import carousel.text.command.CommandLine;
import carousel.text.json.Json;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;
import org.apache.felix.service.command.Descriptor;
import org.jspecify.annotations.Nullable;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.ConfigurationPolicy;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ReferenceCardinality;
import org.osgi.service.component.annotations.ReferencePolicyOption;

/** The shell command {@code carousel:quarantine}. */
@Component(
        configurationPolicy = ConfigurationPolicy.IGNORE,
        service = QuarantineCommand.class,
        property = {"osgi.command.scope=carousel", "osgi.command.function=quarantine"})
public final class QuarantineCommand {
    private static final String NONE = "No node is quarantined.";

    @Reference(cardinality = ReferenceCardinality.OPTIONAL, policyOption = ReferencePolicyOption.GREEDY)
    volatile @Nullable Node node;

    @Descriptor(Usage.QUARANTINE)
    public String quarantine(@Descriptor("options, release NODE") String[] arguments)
            throws CommandFailure, InterruptedException {
        CommandLine options = CommandLine.parse(Usage.QUARANTINE, arguments);
        if (options.isHelp()) {
            return Usage.QUARANTINE;
        }
        List<String> operands = options.operands();
        Node running = Responses.running(node);
        Map<Integer, String> names = Responses.status(running).nodeNames();
        List<QuarantinedNode> quarantined =
                Responses.await(running.failoverStatus(), Responses.NO_RESPONSE).quarantined();
        if (operands.isEmpty()) {
            return options.isJson() ? json("quarantined", quarantined, names) : table(quarantined, names);
        }
        List<QuarantinedNode> selected = select(operands.get(0), quarantined, names);
        for (QuarantinedNode released : selected) {
            Responses.await(running.releaseQuarantine(released.nodeId()), Responses.NO_RESPONSE);
            Responses.awaitEffect(
                    running::failoverStatus,
                    now -> now.quarantined().stream().noneMatch(entry -> entry.nodeId() == released.nodeId()),
                    Responses.TIMEOUT_SECONDS,
                    new NodeNames(names).describe(released.nodeId()) + " is still quarantined. Check its links.");
        }
        return options.isJson() ? json("released", selected, names) : confirmation(selected, names);
    }

    private static List<QuarantinedNode> select(
            String selector, List<QuarantinedNode> quarantined, Map<Integer, String> names) throws CommandFailure {
        if (selector.equals("all")) {
            return quarantined;
        }
        return List.of(quarantined.stream()
                .filter(entry -> selector.equals(id(entry)) || selector.equals(names.get(entry.nodeId())))
                .findFirst()
                .orElseThrow(() -> new CommandFailure("Node " + Printable.of(selector)
                        + " is not quarantined, or this node cannot reach it. Run \"quarantine\" for the list.")));
    }

    private static String confirmation(List<QuarantinedNode> released, Map<Integer, String> names) {
        return released.isEmpty()
                ? NONE
                : released.stream()
                        .map(entry -> "Released " + new NodeNames(names).describe(entry.nodeId()) + ".")
                        .collect(Collectors.joining("\n"));
    }

    private static String table(List<QuarantinedNode> quarantined, Map<Integer, String> names) {
        if (quarantined.isEmpty()) {
            return NONE;
        }
        TextTable table = new TextTable("NODE", "NAME", "REASON", "REMAINING_S");
        for (QuarantinedNode entry : quarantined) {
            table.row(
                    id(entry),
                    names.getOrDefault(entry.nodeId(), "-"),
                    entry.reason().name().toLowerCase(Locale.ROOT),
                    (entry.remainingMillis() + 999) / 1000);
        }
        return table.toString();
    }

    private static String json(String member, List<QuarantinedNode> nodes, Map<Integer, String> names) {
        record Entry(long nodeId, String name, QuarantinedNode.Reason reason, long remainingMs) {}
        List<Entry> entries = nodes.stream()
                .map(entry -> new Entry(
                        Integer.toUnsignedLong(entry.nodeId()),
                        names.getOrDefault(entry.nodeId(), ""),
                        entry.reason(),
                        entry.remainingMillis()))
                .toList();
        return Json.text(Map.of(member, entries));
    }

    private static String id(QuarantinedNode entry) {
        return Integer.toUnsignedString(entry.nodeId());
    }
}
