package carousel.sample.savings.internal;

import carousel.api.cpg.GroupChange;
import carousel.api.cpg.GroupMember;
import carousel.api.totem.RingId;
import carousel.sam.Sam;
import com.sun.jna.Callback;
import com.sun.jna.Library;
import com.sun.jna.Memory;
import com.sun.jna.Native;
import com.sun.jna.Pointer;
import com.sun.jna.Structure;
import com.sun.jna.ptr.LongByReference;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;

/**
 * A member of the savings account that is a program of its own, on Corosync's libcpg and watched by its node: SavingsPeer NUMBER. Each instance pays in and
 * draws five times, and says how the account stands whenever that is different.
 */
public final class SavingsPeer {
    private static final String GROUP = "savings";
    private static final int OK = 1;
    private static final int TRY_AGAIN = 6;
    private static final int DISPATCH_ALL = 2;
    private static final int AGREED = 2;
    private static final int WITH_FIRST_RING = 1;
    private static final int ADDRESS_BYTES = 12;
    private static final long PAUSE_MILLIS = 50;

    /** cpg_dispatch takes 1 MB of the stack, which is all that a Java thread has. */
    private static final long STACK_BYTES = 8 << 20;

    /** cpg.h. */
    public interface LibCpg extends Library {
        int cpg_model_initialize(LongByReference handle, int model, Model data, Pointer context);

        int cpg_join(long handle, Name group);

        int cpg_mcast_joined(long handle, int guarantee, Vector message, int count);

        int cpg_dispatch(long handle, int types);
    }

    /** cpg_deliver_fn_t. */
    public interface Deliver extends Callback {
        void call(long handle, Pointer group, int node, int process, Pointer message, long length);
    }

    /** cpg_confchg_fn_t. */
    public interface Change extends Callback {
        void call(long handle, Pointer group, Pointer members, long count, Pointer left, long leftCount, Pointer joined, long joinedCount);
    }

    /** cpg_totem_confchg_fn_t. */
    public interface RingChange extends Callback {
        void call(long handle, Ring ring, int count, Pointer nodes);
    }

    /** cpg_model_v1_data_t. */
    @Structure.FieldOrder({"model", "deliver", "change", "ringChange", "flags"})
    public static class Model extends Structure {
        public int model = 1;
        public Deliver deliver;
        public Change change;
        public RingChange ringChange;
        public int flags = WITH_FIRST_RING;
    }

    /** struct cpg_name. */
    @Structure.FieldOrder({"length", "value"})
    public static class Name extends Structure {
        public int length;
        public byte[] value = new byte[128];
    }

    /** struct cpg_ring_id. */
    @Structure.FieldOrder({"node", "sequence"})
    public static class Ring extends Structure implements Structure.ByValue {
        public int node;
        public long sequence;
    }

    /** struct iovec. */
    @Structure.FieldOrder({"base", "length"})
    public static class Vector extends Structure {
        public Pointer base;
        public long length;
    }

    private interface Call {
        int status();
    }

    private final LibCpg cpg = Native.load("cpg", LibCpg.class);
    private final Model model = new Model(); // libcpg calls back into it
    private final Queue<ByteBuffer> unsent = new ArrayDeque<>();
    private final SavingsMember member;

    private SavingsPeer(long origin) {
        member = new SavingsMember(origin, unsent::add);
        model.deliver = (handle, group, node, process, message, length) ->
                member.delivered(new GroupMember(node, process), ByteBuffer.wrap(message.getByteArray(0, (int) length)));
        model.change = (handle, group, members, count, left, leftCount, joined, joinedCount) ->
                member.membershipChanged(new GroupChange(
                        GROUP,
                        changes(members, count).stream().map(GroupChange.Changed::member).toList(),
                        changes(left, leftCount),
                        changes(joined, joinedCount)));
        model.ringChange = (handle, ring, count, nodes) -> member.ringChanged(new RingId(ring.node, ring.sequence), List.of());
    }

    private static List<GroupChange.Changed> changes(Pointer addresses, long count) {
        List<GroupChange.Changed> changes = new ArrayList<>();
        for (long i = 0; i < count; i++) {
            long at = i * ADDRESS_BYTES;
            int reason = addresses.getInt(at + 8);
            changes.add(new GroupChange.Changed(
                    new GroupMember(addresses.getInt(at), addresses.getInt(at + 4)),
                    reason == 0 ? GroupChange.Reason.JOIN : GroupChange.Reason.values()[reason - 1]));
        }
        return changes;
    }

    /** The node tells to try again while its ring forms. */
    private static void insist(String what, Call call) throws InterruptedException {
        int status = call.status();
        while (status == TRY_AGAIN) {
            Thread.sleep(PAUSE_MILLIS);
            status = call.status();
        }
        if (status != OK) {
            throw new IllegalStateException(what + ": " + status);
        }
    }

    private long join() throws InterruptedException {
        LongByReference handle = new LongByReference();
        insist("cpg_model_initialize", () -> cpg.cpg_model_initialize(handle, model.model, model, null));
        Name group = new Name();
        group.length = GROUP.length();
        for (int i = 0; i < group.length; i++) {
            group.value[i] = (byte) GROUP.charAt(i);
        }
        insist("cpg_join", () -> cpg.cpg_join(handle.getValue(), group));
        return handle.getValue();
    }

    /** Whether the node has taken it; it does not while others have much to read. */
    private boolean isSent(long handle, ByteBuffer message) {
        Vector vector = new Vector();
        vector.length = message.remaining();
        vector.base = new Memory(vector.length);
        vector.base.write(0, message.array(), 0, message.remaining());
        int status = cpg.cpg_mcast_joined(handle, AGREED, vector, 1);
        if (status != OK && status != TRY_AGAIN) {
            throw new IllegalStateException("cpg_mcast_joined: " + status);
        }
        return status == OK;
    }

    private void work(Sam sam) throws InterruptedException {
        for (int i = 0; i < 5; i++) {
            member.deposit(5);
            member.withdraw(2);
        }
        long handle = join();
        sam.onHealthCheck(() -> true);
        sam.start();
        String last = "";
        while (true) {
            insist("cpg_dispatch", () -> cpg.cpg_dispatch(handle, DISPATCH_ALL));
            while (!unsent.isEmpty() && isSent(handle, unsent.peek())) {
                unsent.remove();
            }
            String status = member.status().replaceAll(" pending=.*", "");
            if (!status.equals(last)) {
                System.out.println("instance=" + sam.instance() + " " + status);
                last = status;
            }
            Thread.sleep(PAUSE_MILLIS);
        }
    }

    private static void run(long number) {
        Sam sam = Sam.current();
        try {
            new SavingsPeer(1000L * number + sam.instance()).work(sam);
        } catch (InterruptedException e) {
            throw new AssertionError("unexpected interrupt", e);
        }
    }

    public static void main(String[] arguments) {
        long number = Long.parseLong(arguments[0]);
        new Thread(null, () -> run(number), "account", STACK_BYTES).start();
    }
}
