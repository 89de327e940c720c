package carousel.engine.internal;

import carousel.api.config.ClusterConfiguration;
import carousel.api.internal.service.GroupService;
import carousel.api.internal.totem.MessageGroup;
import carousel.api.service.RequestHeader;
import carousel.api.service.ServiceContext;
import carousel.api.totem.RingId;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A service that records its calls and throws where the test requests it. */
public final class FakeService implements GroupService {
    private final int id;
    private final String name;
    private final List<String> log;

    @Nullable
    ServiceContext context;

    GroupService.@Nullable Sender group;

    public @Nullable String fails;

    @Nullable
    Error error;

    boolean sendsOnDetach;
    boolean unwanted;
    boolean skipsSynchronisation;

    public FakeService(int id, String name, List<String> log) {
        this.id = id;
        this.name = name;
        this.log = log;
    }

    private void record(String what) {
        log.add(name + " " + what);
        if (what.equals(fails)) {
            if (error != null) {
                throw error;
            }
            throw new IllegalStateException("as the test wants");
        }
    }

    /** An executive message without content. */
    boolean send() {
        ServiceContext attached = context;
        ByteBuffer header = ByteBuffer.allocate(RequestHeader.LENGTH).order(ByteOrder.LITTLE_ENDIAN);
        RequestHeader.put(header, id << 16, RequestHeader.LENGTH);
        return attached != null && attached.multicast(header, ByteBuffer.allocate(0));
    }

    @Override
    public int id() {
        if ("id".equals(fails)) {
            throw new IllegalStateException("as the test wants");
        }
        return id;
    }

    @Override
    public String name() {
        return name;
    }

    @Override
    public boolean isWanted(ClusterConfiguration configuration) {
        return !unwanted;
    }

    @Override
    public boolean needsSynchronisation() {
        return !skipsSynchronisation;
    }

    @Override
    public void attach(ServiceContext newContext) {
        context = newContext;
        record("attach");
    }

    @Override
    public void detach() {
        if (sendsOnDetach) {
            log.add(name + (send() ? " goodbye" : " goodbye refused"));
        }
        context = null;
        record("detach");
    }

    @Override
    public void deliver(int function, int senderNodeId, ByteBuffer message) {
        record("deliver");
    }

    @Override
    public MessageGroup group() {
        return MessageGroup.YKD;
    }

    @Override
    public void openGroup(Sender sender) {
        group = sender;
    }

    @Override
    public void deliverToGroup(int senderNodeId, ByteBuffer message) {
        record("group message of " + senderNodeId);
    }

    @Override
    public void syncInit(List<Integer> transitional, List<Integer> members, RingId ring) {
        record("init " + transitional + " " + members);
    }

    @Override
    public boolean syncProcess() {
        record("process");
        return true;
    }

    @Override
    public void syncActivate() {
        record("activate");
    }

    @Override
    public void syncAbort() {
        record("abort");
    }

    @Override
    public void synchronised() {
        record("synchronised");
    }

    @Override
    public void sendQueueAvailable() {
        record("queue");
    }
}
