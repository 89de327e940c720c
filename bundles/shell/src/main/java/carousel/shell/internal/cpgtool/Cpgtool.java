package carousel.shell.internal.cpgtool;

import carousel.api.cfg.Cfg;
import carousel.api.cpg.Cpg;
import carousel.api.cpg.GroupMember;
import carousel.api.cpg.GroupName;
import carousel.shell.internal.command.Lines;
import carousel.shell.internal.command.Responses;
import carousel.text.command.CommandFailure;
import carousel.text.command.ToolOutput;
import carousel.text.json.Json;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/** Lists groups and members in the format of corosync-cpgtool(8). */
final class Cpgtool {
    private static final int FIRST_PRINTABLE = 0x20;
    private static final int LAST_PRINTABLE = 0x7e;

    /** The hex form is needed because group names are arbitrary bytes, and two names may decode to the same text. */
    private record GroupJson(
            String name, String nameHex, @Nullable List<Object> members) {}

    private final Cpg cpg;
    private final @Nullable Cfg cfg;
    private final ToolOutput output;
    private final Map<Integer, List<String>> addresses = new HashMap<>();

    /** {@code cfg} supplies the nodes' addresses. If it is null, they are omitted. */
    Cpgtool(Cpg cpg, @Nullable Cfg cfg, ToolOutput output) {
        this.cpg = cpg;
        this.cfg = cfg;
        this.output = output;
    }

    void run(CpgtoolOptions options) throws CommandFailure, InterruptedException {
        SortedMap<GroupName, List<GroupMember>> groups = Responses.await(cpg.groups(), Responses.NO_RESPONSE);
        if (options.json()) {
            output.line(json(groups, options.namesOnly()));
            return;
        }
        try (Lines lines = new Lines(output)) {
            print(groups, options, lines);
        }
    }

    private void print(SortedMap<GroupName, List<GroupMember>> groups, CpgtoolOptions options, Lines lines)
            throws InterruptedException {
        String delimiter = options.delimiter();
        if (!options.namesOnly()) {
            lines.add(
                    delimiter == null
                            ? String.format("%s\t%10s\t%10s", "Group Name", "PID", "Node ID")
                            : String.join(delimiter, "GRP_NAME", "PID", "NODEID"));
        }
        for (Map.Entry<GroupName, List<GroupMember>> group : groups.entrySet()) {
            String name = options.raw()
                    ? group.getKey().toString()
                    : escaped(group.getKey().bytes());
            if (options.namesOnly()) {
                lines.add(delimiter == null ? name : name + delimiter);
            } else if (delimiter == null) {
                lines.add(name);
                for (GroupMember member : group.getValue()) {
                    lines.add(row(member));
                }
            } else {
                for (GroupMember member : group.getValue()) {
                    lines.add(String.join(
                            delimiter,
                            name,
                            Integer.toUnsignedString(member.processId()),
                            Integer.toUnsignedString(member.nodeId())));
                }
            }
        }
    }

    private String json(SortedMap<GroupName, List<GroupMember>> groups, boolean namesOnly) throws InterruptedException {
        List<GroupJson> all = new ArrayList<>();
        for (Map.Entry<GroupName, List<GroupMember>> group : groups.entrySet()) {
            GroupName name = group.getKey();
            all.add(new GroupJson(
                    name.toString(),
                    HexFormat.of().formatHex(name.bytes()),
                    namesOnly ? null : json(group.getValue())));
        }
        return Json.text(Map.of("groups", all));
    }

    private List<Object> json(List<GroupMember> members) throws InterruptedException {
        List<Object> json = new ArrayList<>();
        for (GroupMember member : members) {
            json.add(Json.merge(MemberJson.of(member), Map.of("addresses", addresses(member.nodeId()))));
        }
        return json;
    }

    private String row(GroupMember member) throws InterruptedException {
        List<String> known = addresses(member.nodeId());
        return String.format(
                "\t\t%10s\t%10s%s",
                Integer.toUnsignedString(member.processId()),
                Integer.toUnsignedString(member.nodeId()),
                known.isEmpty() ? "" : " (" + String.join(" ", known) + ")");
    }

    private List<String> addresses(int nodeId) throws InterruptedException {
        List<String> known = addresses.get(nodeId);
        if (known == null && cfg != null) {
            // The lookup fails for a node that is not in the local nodelist. Its members are still shown.
            known = Responses.optional(cfg.addresses(nodeId), Responses.TIMEOUT_SECONDS).orElse(List.of()).stream()
                    .map(InetAddress::getHostAddress)
                    .toList();
            addresses.put(nodeId, known);
        }
        return known == null ? List.of() : known;
    }

    /**
     * Escapes unprintable bytes and the backslash as corosync-cpgtool 3.1.7 does. Bytes from 0x80 are sign-extended
     * like a C {@code char}, as in FFFFFFC3.
     */
    private static String escaped(byte[] bytes) {
        StringBuilder text = new StringBuilder();
        for (byte value : bytes) {
            int code = value;
            if (code == '\\') {
                text.append("\\\\");
            } else if (code < FIRST_PRINTABLE || code > LAST_PRINTABLE) {
                text.append(String.format(Locale.ROOT, "\\x%02X", code));
            } else {
                text.append((char) value);
            }
        }
        return text.toString();
    }
}
