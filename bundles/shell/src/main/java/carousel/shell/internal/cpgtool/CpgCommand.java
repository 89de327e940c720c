package carousel.shell.internal.cpgtool;

import carousel.api.cpg.Cpg;
import carousel.api.cpg.GroupMember;
import carousel.api.cpg.GroupName;
import carousel.shell.internal.command.Responses;
import carousel.shell.internal.command.Usage;
import carousel.text.Printable;
import carousel.text.TextTable;
import carousel.text.command.CommandFailure;
import carousel.text.command.CommandLine;
import carousel.text.json.Json;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.stream.Collectors;
import org.apache.felix.service.command.Descriptor;
import org.jspecify.annotations.Nullable;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.ConfigurationPolicy;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ReferenceCardinality;
import org.osgi.service.component.annotations.ReferencePolicy;
import org.osgi.service.component.annotations.ReferencePolicyOption;

/** The shell command {@code carousel:cpg} and its sub-commands. */
@Component(
        configurationPolicy = ConfigurationPolicy.IGNORE,
        // Stay active between commands, or the joined groups would be left when Gogo releases this service.
        immediate = true,
        service = {CpgCommand.class, GroupNames.class},
        property = {"osgi.command.scope=carousel", "osgi.command.function=cpg"})
public final class CpgCommand implements GroupNames {

    private static final String TIMEOUT_MESSAGE =
            "The ring did not respond within " + Responses.TIMEOUT_SECONDS + " seconds.";

    private record GroupJson(String name, List<MemberJson> members) {}

    private volatile @Nullable GroupSessions sessions;

    /** Binds the process group service of a running node. */
    @Reference(
            cardinality = ReferenceCardinality.OPTIONAL,
            policy = ReferencePolicy.DYNAMIC,
            policyOption = ReferencePolicyOption.GREEDY,
            unbind = "unbindCpg")
    void bindCpg(Cpg cpg) {
        GroupSessions before = sessions;
        sessions = new GroupSessions(cpg);
        if (before != null) {
            before.close();
        }
    }

    /** Closes the group sessions of a departing CPG service, unless another service has already replaced it. */
    @SuppressWarnings("ReferenceEquality") // compares instances
    void unbindCpg(Cpg cpg) {
        GroupSessions current = sessions;
        if (current != null && current.cpg() == cpg) {
            sessions = null;
            current.close();
        }
    }

    @Deactivate
    void deactivate() {
        GroupSessions current = sessions;
        if (current != null) {
            current.close();
        }
    }

    @Descriptor(Usage.CPG)
    public @Nullable String cpg(String... arguments) throws CommandFailure, InterruptedException {
        boolean isSend = arguments.length > 0 && "send".equals(arguments[0]);
        CommandLine line =
                isSend ? CommandLine.parseWithText(Usage.CPG, 2, arguments) : CommandLine.parse(Usage.CPG, arguments);
        if (line.isHelp()) {
            return Usage.CPG;
        }
        List<String> operands = line.operands();
        return switch (line.subcommand()) {
            case "members" -> members(operands.get(0), line.isJson());
            case "join" -> sessions().join(operands.get(0));
            case "leave" -> sessions().leave(operands.get(0));
            case "send" -> {
                sessions().send(operands.get(0), String.join(" ", operands.subList(1, operands.size())));
                yield null;
            }
            case "watch" -> {
                long count = operands.size() == 2
                        ? line.parseNumber("COUNT", operands.get(1), 1, Long.MAX_VALUE)
                        : Long.MAX_VALUE;
                new GroupWatch(sessions().cpg(), operands.get(0), count, line.isJson()).run(System.out);
                yield null;
            }
            default -> line.isJson() ? groupsJson() : groups();
        };
    }

    private String groupsJson() throws CommandFailure, InterruptedException {
        List<GroupJson> groups = new ArrayList<>();
        all().forEach((name, members) -> groups.add(new GroupJson(name.toString(), MemberJson.of(members))));
        return Json.text(Map.of("groups", groups));
    }

    private GroupSessions sessions() throws CommandFailure {
        GroupSessions current = sessions;
        if (current == null) {
            throw new CommandFailure("The cpg service is not available. Start the bundle carousel.service.cpg.");
        }
        return current;
    }

    private SortedMap<GroupName, List<GroupMember>> all() throws CommandFailure, InterruptedException {
        return Responses.await(sessions().cpg().groups(), TIMEOUT_MESSAGE);
    }

    private String groups() throws CommandFailure, InterruptedException {
        SortedMap<GroupName, List<GroupMember>> groups = all();
        if (groups.isEmpty()) {
            return "There are no groups.";
        }
        TextTable table = new TextTable("GROUP", "MEMBERS", "NODE:PROCESS");
        groups.forEach((name, members) -> table.row(
                Printable.of(name.toString()),
                members.size(),
                members.stream().map(GroupMember::toString).collect(Collectors.joining(" "))));
        return table.toString();
    }

    private String members(String group, boolean isJson) throws CommandFailure, InterruptedException {
        List<GroupMember> members = Responses.await(sessions().cpg().members(group), TIMEOUT_MESSAGE);
        if (members.isEmpty()) {
            throw new CommandFailure("There is no group " + Printable.of(group) + ".");
        }
        if (isJson) {
            return Json.text(new GroupJson(group, MemberJson.of(members)));
        }
        TextTable table = new TextTable("NODE", "PROCESS");
        members.forEach(member ->
                table.row(Integer.toUnsignedString(member.nodeId()), Integer.toUnsignedString(member.processId())));
        return table.toString();
    }

    @Override
    public List<String> groupNames() {
        try {
            return all().keySet().stream().map(GroupName::toString).toList();
        } catch (CommandFailure e) {
            return List.of();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return List.of();
        }
    }
}
