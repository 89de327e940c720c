package carousel.shell.internal.cpgtool;

import carousel.api.cpg.Cpg;
import carousel.api.cpg.GroupMember;
import carousel.api.cpg.GroupName;
import carousel.shell.internal.command.Responses;
import carousel.text.Printable;
import carousel.text.TextTable;
import carousel.text.command.CommandFailure;
import java.util.Arrays;
import java.util.List;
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
    public static final List<String> SUB_COMMANDS = List.of("groups", "members", "join", "leave", "send", "watch");

    private static final String TIMEOUT_MESSAGE =
            "The ring did not respond within " + Responses.TIMEOUT_SECONDS + " seconds.";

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

    @Descriptor("lists the process groups")
    public String cpg() throws CommandFailure, InterruptedException {
        return groups();
    }

    @Descriptor("groups | members GROUP | join GROUP | leave GROUP | send GROUP TEXT... | watch GROUP [COUNT]:"
            + " lists, joins or leaves process groups, sends a message, or prints messages and membership changes")
    public @Nullable String cpg(
            @Descriptor("sub-command") String subCommand, @Descriptor("its arguments") String[] arguments)
            throws CommandFailure, InterruptedException {
        String usage = switch (subCommand) {
            case "groups" -> arguments.length == 0 ? null : "";
            case "members", "join", "leave" -> arguments.length == 1 ? null : " GROUP";
            case "send" -> arguments.length >= 2 ? null : " GROUP TEXT...";
            case "watch" -> arguments.length == 1 || arguments.length == 2 ? null : " GROUP [COUNT]";
            default ->
                throw new CommandFailure("Unknown sub-command " + Printable.of(subCommand)
                        + " of carousel:cpg. Use one of: " + String.join(", ", SUB_COMMANDS) + ".");
        };
        if (usage != null) {
            throw new CommandFailure("Usage: carousel:cpg " + subCommand + usage);
        }
        return switch (subCommand) {
            case "members" -> members(arguments[0]);
            case "join" -> sessions().join(arguments[0]);
            case "leave" -> sessions().leave(arguments[0]);
            case "send" -> {
                sessions()
                        .send(
                                arguments[0],
                                String.join(" ", Arrays.asList(arguments).subList(1, arguments.length)));
                yield null;
            }
            case "watch" -> {
                long count = arguments.length == 2 ? count(arguments[1]) : Long.MAX_VALUE;
                new GroupWatch(sessions().cpg(), arguments[0], count).run(System.out);
                yield null;
            }
            default -> groups();
        };
    }

    private static long count(String text) throws CommandFailure {
        if (text.matches("[1-9][0-9]{0,17}")) {
            return Long.parseLong(text);
        }
        throw new CommandFailure("Invalid message count " + Printable.of(text) + ": expected a positive number.");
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

    private String members(String group) throws CommandFailure, InterruptedException {
        List<GroupMember> members = Responses.await(sessions().cpg().members(group), TIMEOUT_MESSAGE);
        if (members.isEmpty()) {
            throw new CommandFailure("There is no group " + Printable.of(group) + ".");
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
