package carousel.service.notify.internal;

import java.util.LinkedHashMap;
import java.util.Map;

/** What has happened, in the words of {@code corosync-notifyd}: those who read its lines, traps and signals read these. */
sealed interface ClusterEvent {
    /** Who tells it. */
    LocalNode local();

    /** One line for people. */
    String line();

    EventType type();

    /** How things stand now, in the word that the original has for it. */
    String state();

    /** All of it by names in the style of Corosync's keys, for programs. */
    default Map<String, Object> fields() {
        Map<String, Object> fields = new LinkedHashMap<>();
        fields.put("event", type().label());
        fields.put("state", state());
        fields.put("local_name", local().name());
        fields.put("local_node", Integer.toUnsignedLong(local().id()));
        return fields;
    }

    /** This side of the cluster may go on, or has to stop. */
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

    /** A node has come into this node's ring, or left it. */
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

    /** A program on this machine has connected to the node, or gone. */
    record Application(LocalNode local, String application, boolean isConnected) implements ClusterEvent {
        /** Returns {@code PID.NAME}. */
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

    /** A link to another node works, or does not any more. */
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
