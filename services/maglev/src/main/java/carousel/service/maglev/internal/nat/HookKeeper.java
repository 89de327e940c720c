package carousel.service.maglev.internal.nat;

import carousel.service.maglev.internal.host.Netlink;
import carousel.service.maglev.internal.host.Netlink.Request;
import carousel.service.maglev.internal.host.NetlinkMessage;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.List;

/**
 * Keeps the kernel translating established connections while the plane's rules are missing, as after {@code flush
 * ruleset}. The kernel tracks and translates packets only while some table needs that. This class holds such a table,
 * whose only rule does nothing. The table belongs to a netlink socket, so no other program can delete it, and it ends with
 * the process. The numbers are those of the kernel's header {@code nf_tables.h}.
 */
final class HookKeeper implements AutoCloseable {
    private static final int BATCH_BEGIN = 0x10;
    private static final int BATCH_END = 0x11;
    private static final int NEW_TABLE = 0xa00;
    private static final int NEW_CHAIN = 0xa03;
    private static final int NEW_RULE = 0xa06;
    private static final short SUBSYSTEM_NFTABLES = 10;
    private static final int FAMILY_INET = 1;

    /** The attribute with the table's name, in all three messages. */
    private static final int TABLE = 1;

    private static final int TABLE_FLAGS = 2;
    private static final int OWNED = 2;
    private static final int CHAIN_NAME = 3;
    private static final int CHAIN_HOOK = 4;
    private static final int CHAIN_TYPE = 7;
    private static final int HOOK_NUMBER = 1;
    private static final int HOOK_PRIORITY = 2;
    private static final int PREROUTING = 0;
    private static final int RULE_CHAIN = 2;
    private static final int RULE_EXPRESSIONS = 4;
    private static final int LIST_ELEMENT = 1;
    private static final int EXPRESSION_NAME = 1;
    private static final int EXPRESSION_DATA = 2;
    private static final int CT_REGISTER = 1;
    private static final int CT_KEY = 2;
    private static final int CMP_REGISTER = 1;
    private static final int CMP_OPERATOR = 2;
    private static final int CMP_DATA = 3;
    private static final int DATA_VALUE = 1;
    private static final int KEY_MARK = 3;
    private static final int EQUAL = 0;
    private static final int REGISTER = 1;
    private static final int NESTED = 0x8000;
    private static final int HEADER_BYTES = 4;
    private static final String CHAIN = "keep";

    private final Netlink socket;

    /** Creates the table {@code inet NAME { flags owner; chain keep { type nat hook prerouting; ct mark 0; } }}. */
    HookKeeper(String name) throws IOException {
        byte[] table = text(TABLE, name);
        byte[] hook = nested(CHAIN_HOOK, number(HOOK_NUMBER, PREROUTING), number(HOOK_PRIORITY, 0));
        byte[] readMark = expression("ct", number(CT_REGISTER, REGISTER), number(CT_KEY, KEY_MARK));
        byte[] compare = expression(
                "cmp",
                number(CMP_REGISTER, REGISTER),
                number(CMP_OPERATOR, EQUAL),
                nested(CMP_DATA, number(DATA_VALUE, 0)));
        socket = Netlink.open(Netlink.Subsystem.NETFILTER);
        try {
            socket.transact(List.of(
                    request(BATCH_BEGIN, 0),
                    request(NEW_TABLE, Netlink.CREATE, table, number(TABLE_FLAGS, OWNED)),
                    request(NEW_CHAIN, Netlink.CREATE, table, text(CHAIN_NAME, CHAIN), hook, text(CHAIN_TYPE, "nat")),
                    request(
                            NEW_RULE,
                            Netlink.CREATE | Netlink.ACKNOWLEDGE,
                            table,
                            text(RULE_CHAIN, CHAIN),
                            nested(RULE_EXPRESSIONS, readMark, compare)),
                    request(BATCH_END, 0)));
        } catch (IOException e) {
            socket.close();
            throw e;
        }
    }

    private static Request request(int type, int flags, byte[]... attributes) {
        byte[] header = ByteBuffer.allocate(HEADER_BYTES)
                .put(0, (byte) FAMILY_INET)
                .putShort(2, SUBSYSTEM_NFTABLES)
                .array();
        return new Request(type, flags, ByteBuffer.wrap(join(header, join(attributes))));
    }

    private static byte[] expression(String name, byte[]... attributes) {
        return nested(LIST_ELEMENT, text(EXPRESSION_NAME, name), nested(EXPRESSION_DATA, attributes));
    }

    private static byte[] text(int type, String value) {
        return attribute(type, (value + '\0').getBytes(StandardCharsets.US_ASCII));
    }

    private static byte[] number(int type, int value) {
        return attribute(type, ByteBuffer.allocate(Integer.BYTES).putInt(value).array());
    }

    private static byte[] nested(int type, byte[]... attributes) {
        return attribute(type | NESTED, join(attributes));
    }

    private static byte[] attribute(int type, byte[] value) {
        int length = HEADER_BYTES + value.length;
        return ByteBuffer.allocate(NetlinkMessage.aligned(length))
                .order(ByteOrder.nativeOrder())
                .putShort((short) length)
                .putShort((short) type)
                .put(value)
                .array();
    }

    private static byte[] join(byte[]... parts) {
        ByteArrayOutputStream joined = new ByteArrayOutputStream();
        for (byte[] part : parts) {
            joined.writeBytes(part);
        }
        return joined.toByteArray();
    }

    @Override
    public void close() {
        socket.close();
    }
}
