package carousel.service.cpg.internal;

import carousel.api.CorosyncException;
import carousel.api.CorosyncStatus;
import carousel.api.cpg.GroupName;
import carousel.api.cpg.JoinRequest;
import carousel.api.internal.cpg.InternalGroup;
import carousel.service.cpg.internal.CpgMessages.GroupProcess;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Assigns and looks up the process ids of this node's sessions. To keep an id unique in its group, the caller must
 * hold one lock while it chooses the id and adds the session.
 */
final class ProcessIds {
    /** The kernel's limit for process ids on 64-bit systems. Adding multiples of it gives ids that no process has. */
    private static final int PROCESS_ID_STEP = 1 << 22;

    private final Map<GroupProcess, Session> sessions = new ConcurrentHashMap<>();

    void add(Session session) {
        sessions.put(new GroupProcess(session.processId(), session.name()), session);
    }

    void remove(Session session) {
        sessions.remove(new GroupProcess(session.processId(), session.name()), session);
    }

    /**
     * Chooses a session's process id. In internal groups, some ids are reserved to identify the node's own services.
     */
    int choose(JoinRequest request, boolean isService) {
        GroupName name = request.group();
        boolean isInternal = InternalGroup.named(name).isPresent();
        if (isService && (!isInternal || request.processId() != 0)) {
            throw new CorosyncException(
                    CorosyncStatus.INVALID_PARAM,
                    "An InternalGroupListener cannot join group " + name
                            + ": it can join only internal groups, and must not specify a process id. Use a"
                            + " GroupListener.");
        }
        int processId = request.processId() == 0 ? freeProcessId(name, isService) : request.processId();
        if (isInternal && !isService && Participants.isServiceProcessId(processId)) {
            throw new CorosyncException(
                    CorosyncStatus.ACCESS,
                    "Process id " + processId + " is reserved for the node's own services in group " + name
                            + ". Use the real process id or another group.");
        }
        return processId;
    }

    private int freeProcessId(GroupName name, boolean isService) {
        int processId = (int) ProcessHandle.current().pid() + (isService ? Participants.FIRST_SERVICE_PROCESS_ID : 0);
        while (sessionOf(name, processId) != null) {
            processId += PROCESS_ID_STEP;
        }
        return processId;
    }

    /** Throws if the process is already in the group, which it can join only once (services reference 2.2). */
    void requireAbsent(GroupName name, int processId) {
        Session present = sessionOf(name, processId);
        if (present != null) {
            String process = "Process " + Integer.toUnsignedString(processId);
            throw present.isClosed()
                    ? new CorosyncException(
                            CorosyncStatus.TRY_AGAIN, process + " is still leaving group " + name + "; try again.")
                    : new CorosyncException(
                            CorosyncStatus.EXIST, process + " is already a member of group " + name + ".");
        }
    }

    /** Returns the session that has this process id in the group, or null. */
    @Nullable
    Session sessionOf(GroupName name, int processId) {
        return sessions.get(new GroupProcess(processId, name));
    }
}
