package carousel.spring;

import carousel.blocks.CoordinatorStatus;
import carousel.blocks.admin.Administration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Builds the endpoint's responses from maps, which the application's JSON settings do not rename. */
final class EndpointViews {
    private EndpointViews() {}

    static Map<String, Object> status(Administration administration) {
        CoordinatorStatus status = administration.status();
        Map<String, Object> view = new LinkedHashMap<>();
        view.put("group", administration.group());
        view.put("nodeId", Integer.toUnsignedLong(administration.nodeId()));
        view.put("state", status.state().name());
        view.put("reason", status.reason());
        view.put("conflict", status.conflict().orElse(""));
        view.put("voters", unsigned(status.voters()));
        view.put("reachableVoters", unsigned(status.reachableVoters()));
        view.put("tolerableFailures", status.tolerableFailures());
        view.put("stateBytes", status.stateBytes());
        view.put("maxStateBytes", status.maxStateBytes());
        view.put("heldLocks", status.heldLocks());
        view.put("waitingLockRequests", status.waitingLockRequests());
        view.put("pendingOperations", status.pendingOperations());
        view.put("completedOperations", status.completedOperations());
        view.put("notAppliedOperations", status.notAppliedOperations());
        view.put("unknownOperations", status.unknownOperations());
        view.put("acquiredLocks", status.acquiredLocks());
        view.put("lostLocks", status.lostLocks());
        view.put("listenerFailures", status.listenerFailures());
        return view;
    }

    private static List<Long> unsigned(List<Integer> nodeIds) {
        return nodeIds.stream().map(Integer::toUnsignedLong).toList();
    }

    static Map<String, Object> member(Administration.Member member) {
        Map<String, Object> view = new LinkedHashMap<>();
        view.put("nodeId", Integer.toUnsignedLong(member.nodeId()));
        view.put("addresses", member.addresses());
        view.put("voter", member.voter());
        view.put("reachable", member.reachable());
        view.put("leader", member.leader());
        return view;
    }

    static Map<String, Object> lock(Administration.HeldLock lock) {
        Map<String, Object> view = new LinkedHashMap<>();
        view.put("name", lock.name());
        view.put("election", lock.election());
        view.put("nodeId", Integer.toUnsignedLong(lock.nodeId()));
        view.put("fencingToken", Long.toString(lock.fencingToken())); // Many JSON parsers round numbers to 53 bits.
        view.put("waiting", lock.waiting());
        return view;
    }

    static Map<String, Object> backup(Administration.Backup backup) {
        Map<String, Object> view = new LinkedHashMap<>();
        view.put("group", backup.group());
        view.put("created", backup.created().toString());
        view.put("entries", backup.entries());
        view.put("fileBytes", backup.fileBytes());
        return view;
    }
}
