package carousel.shell.internal.coordinator;

import carousel.text.Printable;
import carousel.text.TextTable;
import carousel.text.json.Json;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.management.openmbean.CompositeData;

/** Formats the values of a coordinator's bean as text or as JSON. */
final class CoordinatorText {
    /** The items of the bean's status that JSON shows. */
    private static final String[] STATUS_ITEMS = {
        "state",
        "reason",
        "conflict",
        "voters",
        "reachableVoters",
        "stateBytes",
        "maxStateBytes",
        "heldLocks",
        "waitingLockRequests",
        "pendingOperations",
        "completedOperations",
        "notAppliedOperations",
        "unknownOperations",
        "acquiredLocks",
        "lostLocks",
        "listenerFailures"
    };

    /** The attribute {@code Status} of one coordinator. */
    record Status(String group, long index, long nodeId, CompositeData items) {
        boolean isAvailable() {
            return items.get("state").equals("AVAILABLE");
        }
    }

    private CoordinatorText() {}

    static String statuses(List<Status> statuses, boolean isJson) {
        return isJson
                ? Json.text(Map.of(
                        "coordinators",
                        statuses.stream().map(CoordinatorText::json).toList()))
                : statuses.stream().map(CoordinatorText::text).collect(Collectors.joining("\n\n"));
    }

    private static String text(Status status) {
        CompositeData items = status.items();
        return Stream.of(
                        field("Group", status.group() + (status.index() == 1 ? "" : " (index " + status.index() + ")")),
                        field("Node", status.nodeId()),
                        field("State", items.get("state")),
                        field("Reason", status.isAvailable() ? "" : items.get("reason")),
                        field("Conflict", items.get("conflict")),
                        field("Voters", nodes(items, "voters")),
                        field("Reachable", nodes(items, "reachableVoters")),
                        field("Size", items.get("stateBytes") + " of " + items.get("maxStateBytes") + " bytes"))
                .filter(row -> !row.isEmpty())
                .collect(Collectors.joining("\n"));
    }

    /** Returns a labelled line, or an empty string if there is no value. */
    private static String field(String label, Object value) {
        return value.equals("") ? "" : "%-10s %s".formatted(label, Printable.of(value.toString()));
    }

    private static String nodes(CompositeData items, String item) {
        List<Object> ids = List.of((Object[]) items.get(item));
        return ids.isEmpty() ? "none" : ids.stream().map(String::valueOf).collect(Collectors.joining(", "));
    }

    private static Object json(Status status) {
        record Identity(String group, long index, long nodeId) {}
        return Json.merge(
                new Identity(status.group(), status.index(), status.nodeId()), json(status.items(), STATUS_ITEMS));
    }

    /** Returns the given items in this order, under their names in JSON. */
    private static Map<String, Object> json(CompositeData data, String... items) {
        Map<String, Object> members = new LinkedHashMap<>();
        for (String item : items) {
            // Many JSON parsers round numbers to 53 bits, so a token is a string.
            Object value = item.equals("fencingToken") ? data.get(item).toString() : data.get(item);
            members.put(item.replaceAll("[A-Z]", "_$0").toLowerCase(Locale.ROOT), value);
        }
        return members;
    }

    private static String jsonList(String name, CompositeData[] elements, String... items) {
        return Json.text(
                Map.of(name, Stream.of(elements).map(each -> json(each, items)).toList()));
    }

    static String members(CompositeData[] members, boolean isJson) {
        if (isJson) {
            return jsonList("members", members, "nodeId", "voter", "reachable", "leader");
        }
        TextTable table = new TextTable("NODE", "VOTER", "REACHABLE", "LEADER");
        for (CompositeData member : members) {
            table.row(
                    member.get("nodeId"),
                    yesOrNo(member, "voter"),
                    yesOrNo(member, "reachable"),
                    yesOrNo(member, "leader"));
        }
        return table.toString();
    }

    static String locks(CompositeData[] locks, boolean isJson) {
        if (isJson) {
            return jsonList("locks", locks, "name", "election", "nodeId", "fencingToken", "waiting");
        }
        TextTable table = new TextTable("NAME", "KIND", "NODE", "TOKEN", "WAITING");
        for (CompositeData lock : locks) {
            table.row(
                    lock.get("name"),
                    lock.get("election").equals(true) ? "election" : "lock",
                    lock.get("nodeId"),
                    lock.get("fencingToken"),
                    lock.get("waiting"));
        }
        return locks.length == 0 ? "No lock is held." : table.toString();
    }

    static String backup(String file, CompositeData backup) {
        return Json.text(Json.merge(Map.of("file", file), json(backup, "group", "created", "entries", "fileBytes")));
    }

    private static String yesOrNo(CompositeData items, String item) {
        return items.get(item).equals(true) ? "yes" : "no";
    }
}
