package carousel.service.notify.internal;

import org.snmp4j.PDU;
import org.snmp4j.mp.SnmpConstants;
import org.snmp4j.smi.Integer32;
import org.snmp4j.smi.OID;
import org.snmp4j.smi.OctetString;
import org.snmp4j.smi.TimeTicks;
import org.snmp4j.smi.UnsignedInteger32;
import org.snmp4j.smi.Variable;
import org.snmp4j.smi.VariableBinding;

/** Encodes events as defined by COROSYNC-MIB, with the variables in the same order as {@code corosync-notifyd}. */
final class SnmpTrap {
    private static final String COROSYNC = "1.3.6.1.4.1.35488.";
    private static final String NODE_NAME = "1.1";
    private static final String NODE_ID = "1.2";
    private static final String NODE_STATUS = "1.3";
    private static final String NODE_ADDRESS = "1.4";
    private static final String LOCAL_NODE_ID = "1.5";
    private static final String QUORUM_STATUS = "1.21";
    private static final String LINK_NUMBER = "1.60";
    private static final String LINK_STATUS = "1.61";
    private static final long NANOS_PER_TICK = 10_000_000;

    private SnmpTrap() {}

    static void fill(PDU pdu, ClusterEvent event, long upNanos) {
        pdu.add(new VariableBinding(SnmpConstants.sysUpTime, new TimeTicks(upNanos / NANOS_PER_TICK & 0xffff_ffffL)));
        if (event instanceof ClusterEvent.Member member) {
            begin(pdu, "0.1");
            add(pdu, NODE_NAME, new OctetString(member.name()));
            add(pdu, NODE_ID, number(member.node()));
            add(pdu, NODE_ADDRESS, new OctetString(member.address()));
            add(pdu, NODE_STATUS, new OctetString(member.state()));
        } else if (event instanceof ClusterEvent.Quorum quorum) {
            begin(pdu, "0.2");
            addLocal(pdu, event, NODE_ID);
            add(pdu, QUORUM_STATUS, new OctetString(quorum.state()));
        } else if (event instanceof ClusterEvent.Link link) {
            begin(pdu, "0.4");
            addLocal(pdu, event, LOCAL_NODE_ID);
            add(pdu, NODE_ID, number(link.node()));
            add(pdu, LINK_NUMBER, new Integer32(link.link()));
            add(pdu, LINK_STATUS, new OctetString(link.state()));
        }
    }

    private static void begin(PDU pdu, String notice) {
        pdu.add(new VariableBinding(SnmpConstants.snmpTrapOID, new OID(COROSYNC + notice)));
    }

    private static void addLocal(PDU pdu, ClusterEvent event, String idName) {
        add(pdu, NODE_NAME, new OctetString(event.local().name()));
        add(pdu, idName, number(event.local().id()));
    }

    private static UnsignedInteger32 number(int nodeId) {
        return new UnsignedInteger32(Integer.toUnsignedLong(nodeId));
    }

    private static void add(PDU pdu, String object, Variable value) {
        pdu.add(new VariableBinding(new OID(COROSYNC + object), value));
    }
}
