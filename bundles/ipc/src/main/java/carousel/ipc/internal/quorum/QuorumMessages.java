package carousel.ipc.internal.quorum;

import carousel.api.ipc.IpcService;
import carousel.api.quorum.MembershipChange;
import carousel.api.quorum.QuorumState;
import carousel.ipc.internal.message.IpcMessages;
import java.nio.ByteBuffer;
import java.util.List;

/**
 * The layouts of libquorum's messages (ipc-wire 10). Each field is listed with its offset. The header takes 16 bytes in
 * requests, and 24 in responses and events.
 *
 * <pre>
 * request            size          response         size
 * 0 quorate           16           0 quorate          32   quorate 24
 * 1 track             24 flags 16  1 track            24
 * 2 stop tracking     16           2 stop tracking    24
 * 3 type              16           4 type             32   type 24
 * 4 select model      24 model 16  5 select model     32   type 24
 * event
 * 3 state, model 0    48+4n        quorate 24, ring sequence u64 32, count 40, nodes from 44
 * 6 quorum, model 1   56+4n        quorate 24, ring 32, count 48, nodes from 52
 * 7 nodes, model 1    64+4n        ring 24, members 40, joined 48, left 56, nodes from 60: members, joined, left
 * ring: node u32, sequence u64 from 8
 * </pre>
 */
final class QuorumMessages {
    static final int QUORATE = 0;
    static final int TRACK = 1;
    static final int TRACK_STOP = 2;
    static final int TYPE = 3;
    static final int SELECT_MODEL = 4;

    static final int QUORATE_RESPONSE = 0;
    static final int TRACK_RESPONSE = 1;
    static final int TRACK_STOP_RESPONSE = 2;
    static final int STATE = 3;
    static final int TYPE_RESPONSE = 4;
    static final int MODEL_RESPONSE = 5;
    static final int QUORUM = 6;
    static final int NODES = 7;

    private static final int[] MIN_BYTES = {16, 24, 16, 16, 24};
    private static final int NUMBER = 16;
    private static final int SHORT_BYTES = 32;

    private QuorumMessages() {}

    static int minBytes(int id) {
        return id >= 0 && id < MIN_BYTES.length ? MIN_BYTES[id] : IpcService.UNKNOWN_REQUEST;
    }

    /** Returns the flags of a track request, or the model of a model request. */
    static int number(ByteBuffer request) {
        return request.getInt(NUMBER);
    }

    static ByteBuffer response(int id, int error, int number) {
        return IpcMessages.message(id, SHORT_BYTES, error).putInt(24, number);
    }

    static ByteBuffer state(QuorumState state) {
        ByteBuffer event = IpcMessages.message(STATE, 48 + state.members().size() * Integer.BYTES)
                .putInt(24, state.quorate() ? 1 : 0)
                .putLong(32, state.ring().sequence())
                .putInt(40, state.members().size());
        IpcMessages.putInts(event, 44, state.members());
        return event;
    }

    static ByteBuffer quorum(QuorumState state) {
        ByteBuffer event = IpcMessages.message(QUORUM, 56 + state.members().size() * Integer.BYTES)
                .putInt(24, state.quorate() ? 1 : 0)
                .putInt(32, state.ring().representative())
                .putLong(40, state.ring().sequence())
                .putInt(48, state.members().size());
        IpcMessages.putInts(event, 52, state.members());
        return event;
    }

    static ByteBuffer nodes(MembershipChange change) {
        List<Integer> members = change.members();
        List<Integer> joined = change.joined();
        List<Integer> left = change.left();
        ByteBuffer event = IpcMessages.message(
                        NODES, 64 + (members.size() + joined.size() + left.size()) * Integer.BYTES)
                .putInt(24, change.ring().representative())
                .putLong(32, change.ring().sequence())
                .putInt(40, members.size())
                .putInt(48, joined.size())
                .putInt(56, left.size());
        IpcMessages.putInts(event, IpcMessages.putInts(event, IpcMessages.putInts(event, 60, members), joined), left);
        return event;
    }
}
