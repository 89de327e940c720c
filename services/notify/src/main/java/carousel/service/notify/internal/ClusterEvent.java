package carousel.service.notify.internal;

import carousel.api.internal.diagnosis.Finding;
import carousel.api.internal.diagnosis.Problem;
import carousel.api.internal.diagnosis.ProblemChange;
import carousel.text.Printable;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.stream.Collectors;

/** A cluster event. Its wording matches {@code corosync-notifyd}, so that existing consumers keep working. */
sealed interface ClusterEvent {
    /** Returns the node that reports the event. */
    LocalNode local();

    /** Returns a human-readable description on one line. */
    String line();

    EventType type();

    /** Returns the new state, such as {@code joined}. */
    String state();

    /** Returns the event's fields for webhooks and commands, in a new modifiable map. */
    default Map<String, Object> fields() {
        Map<String, Object> fields = new LinkedHashMap<>();
        fields.put("event", type().label());
        fields.put("state", state());
        fields.put("local_name", local().name());
        fields.put("local_node", Integer.toUnsignedLong(local().id()));
        return fields;
    }

    /** This node has gained or lost quorum. */
    record Quorum(LocalNode local, boolean isQuorate) implements ClusterEvent {
        @Override
        public EventType type() {
            return EventType.QUORUM;
        }

        @Override
        public String state() {
            return isQuorate ? "quorate" : "not quorate";
        }

        @Override
        public String line() {
            return local + (isQuorate ? " is now quorate" : " has lost quorum");
        }
    }

    /** A node has joined or left this node's ring. */
    record Member(LocalNode local, int node, String name, String address, boolean isJoined) implements ClusterEvent {
        @Override
        public EventType type() {
            return EventType.NODE;
        }

        @Override
        public String state() {
            return isJoined ? "joined" : "left";
        }

        @Override
        public String line() {
            return name + "[" + Integer.toUnsignedString(node) + "] ip:" + address + " " + state();
        }

        @Override
        public Map<String, Object> fields() {
            Map<String, Object> fields = ClusterEvent.super.fields();
            fields.put("node", Integer.toUnsignedLong(node));
            fields.put("address", address);
            fields.put("name", name);
            return fields;
        }
    }

    /** A local client has connected or disconnected. */
    record Application(LocalNode local, String application, boolean isConnected) implements ClusterEvent {
        /** Returns the {@code PID.NAME} part of the client's {@code CONNECTION.PID.NAME}. */
        String process() {
            return application.substring(application.indexOf('.') + 1);
        }

        /** Returns the process name, which is the last part of {@code CONNECTION.PID.NAME}. */
        String program() {
            return process().substring(process().indexOf('.') + 1);
        }

        @Override
        public EventType type() {
            return EventType.APPLICATION;
        }

        @Override
        public String state() {
            return isConnected ? "connected" : "disconnected";
        }

        @Override
        public String line() {
            return local + " " + application + " is now " + state() + (isConnected ? " to corosync" : " from corosync");
        }

        @Override
        public Map<String, Object> fields() {
            Map<String, Object> fields = ClusterEvent.super.fields();
            fields.put("application", application);
            return fields;
        }
    }

    /** A fault of a node or link was detected or has cleared. {@code corosync-notifyd} has no such event. */
    record Fault(LocalNode local, Finding finding, boolean isCleared) implements ClusterEvent {
        @Override
        public EventType type() {
            return EventType.FAULT;
        }

        @Override
        public String state() {
            return isCleared ? "cleared" : "detected";
        }

        @Override
        public String line() {
            return local + " fault " + state() + ": " + finding.message();
        }

        @Override
        public Map<String, Object> fields() {
            Map<String, Object> fields = ClusterEvent.super.fields();
            fields.put("kind", finding.kind().label());
            fields.put("node", Integer.toUnsignedLong(finding.nodeId()));
            fields.put(
                    "peers",
                    finding.peerNodeIds().stream()
                            .map(Integer::toUnsignedString)
                            .collect(Collectors.joining(",")));
            if (finding.linkNumber() != Finding.NO_LINK) {
                fields.put("link", finding.linkNumber());
            }
            fields.put("evidence", finding.message());
            return fields;
        }
    }

    /**
     * This node has gained or lost a set of floating addresses. {@code corosync-notifyd} has no such event.
     *
     * @param addresses separated by spaces
     */
    record Floating(LocalNode local, String name, String addresses, boolean isGained) implements ClusterEvent {
        @Override
        public EventType type() {
            return EventType.FLOATING;
        }

        @Override
        public String state() {
            return isGained ? "gained" : "lost";
        }

        @Override
        public String line() {
            return local + " has " + state() + " the floating address " + name;
        }

        @Override
        public Map<String, Object> fields() {
            Map<String, Object> fields = ClusterEvent.super.fields();
            fields.put("name", name);
            fields.put("addresses", addresses);
            return fields;
        }
    }

    /** This node has become, or has ceased to be, the owner of a singleton. */
    record Singleton(LocalNode local, String name, boolean isGained) implements ClusterEvent {
        @Override
        public EventType type() {
            return EventType.SINGLETON;
        }

        @Override
        public String state() {
            return isGained ? "gained" : "lost";
        }

        @Override
        public String line() {
            return local + " has " + state() + " the singleton " + name;
        }

        @Override
        public Map<String, Object> fields() {
            Map<String, Object> fields = ClusterEvent.super.fields();
            fields.put("name", name);
            return fields;
        }
    }

    /** A problem has appeared, has another severity, or has ended. Its text can come from any bundle. */
    record ProblemUpdate(LocalNode local, ProblemChange change) implements ClusterEvent {
        private static final int MAX_TEXT_LENGTH = 1000;

        @Override
        public EventType type() {
            return EventType.PROBLEM;
        }

        @Override
        public String state() {
            return change.state().label();
        }

        @Override
        public String line() {
            Problem problem = change.problem();
            return local + " problem " + state() + " (" + problem.severity().label() + "): "
                    + printable(problem.message());
        }

        @Override
        public Map<String, Object> fields() {
            Problem problem = change.problem();
            Map<String, Object> fields = ClusterEvent.super.fields();
            fields.put("severity", problem.severity().label());
            fields.put("kind", printable(problem.kind()));
            fields.put("subject", printable(problem.subject()));
            fields.put(
                    "nodes",
                    problem.nodeIds().stream().map(Integer::toUnsignedString).collect(Collectors.joining(",")));
            fields.put("message", printable(problem.message()));
            fields.put("advice", printable(problem.advice()));
            return fields;
        }

        private static String printable(String text) {
            return Printable.masked(text, MAX_TEXT_LENGTH);
        }
    }

    /** A link to another node has come up or gone down. */
    record Link(LocalNode local, int node, int link, boolean isOperational) implements ClusterEvent {
        @Override
        public EventType type() {
            return EventType.LINK;
        }

        @Override
        public String state() {
            return isOperational ? "operational" : "disconnected";
        }

        @Override
        public String line() {
            return local + " link " + link + " to node " + Integer.toUnsignedString(node) + " is now " + state();
        }

        @Override
        public Map<String, Object> fields() {
            Map<String, Object> fields = ClusterEvent.super.fields();
            fields.put("node", Integer.toUnsignedLong(node));
            fields.put("link", link);
            return fields;
        }
    }
}
