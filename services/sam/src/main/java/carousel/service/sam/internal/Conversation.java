package carousel.service.sam.internal;

import carousel.api.sam.Application;
import carousel.sam.protocol.Frame;
import carousel.sam.protocol.Frame.Kind;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** What an instance says and is told, over one connection after another. To be used on the supervisor's loop. */
final class Conversation implements ChildListener {
    private static final Logger LOG = LoggerFactory.getLogger("SAM");

    private final Application settings;
    private final Surroundings surroundings;
    private final Instance instance;
    private final Instance.Owner owner;

    /** Who spoke last: the program itself, or another that it has started. */
    private @Nullable Child child;

    /** Who waits for quorum to start. */
    private @Nullable Child waiting;

    Conversation(Application settings, Surroundings surroundings, Instance instance, Instance.Owner owner) {
        this.settings = settings;
        this.surroundings = surroundings;
        this.instance = instance;
        this.owner = owner;
    }

    void connected(Child newChild) {
        child = newChild;
        ByteBuffer data = owner.data();
        newChild.send(new Frame(
                Kind.WELCOME,
                ByteBuffer.allocate(Long.BYTES + 2 + data.remaining())
                        .putLong(settings.intervalMillis())
                        .put((byte) (settings.showsKeys() ? 1 : 0))
                        .put((byte) (surroundings.isQuorate().getAsBoolean() ? 1 : 0))
                        .put(data.duplicate())
                        .flip()));
    }

    @Override
    public void received(Child speaker, Frame frame) {
        owner.standing().heard();
        switch (frame.kind()) {
            case BEAT -> instance.beat();
            case START -> {
                if (!instance.isEnding()) {
                    start(speaker);
                }
            }
            case STOP -> {
                waiting = null;
                instance.rest();
                speaker.send(Frame.done(Kind.STOP));
            }
            case STORE -> store(speaker, frame.content());
            case FAIL -> owner.marksFailed();
            case HELLO, WELCOME, DONE, QUORUM -> refuse(speaker, "a " + frame.kind() + " at this place");
        }
    }

    private void store(Child speaker, ByteBuffer data) {
        if (data.remaining() > Frame.MAX_DATA_BYTES) {
            refuse(speaker, data.remaining() + " bytes to store, expected at most " + Frame.MAX_DATA_BYTES);
        } else {
            owner.stores(data);
            speaker.send(Frame.done(Kind.STORE));
        }
    }

    private void refuse(Child speaker, String what) {
        LOG.warn("{} has sent {}; its connection is closed.", settings.name(), what);
        speaker.close();
    }

    private void start(Child speaker) {
        if (settings.needsQuorum()) {
            instance.awaitQuorum();
            if (!surroundings.isQuorate().getAsBoolean()) {
                waiting = speaker;
                return;
            }
        }
        instance.work();
        speaker.send(Frame.done(Kind.START));
    }

    void quorumChanged(boolean isQuorate) {
        Child speaker = child;
        if (speaker != null) {
            speaker.send(Frame.of(Kind.QUORUM, new byte[] {(byte) (isQuorate ? 1 : 0)}));
        }
        Child starter = waiting;
        if (isQuorate && starter != null) {
            waiting = null;
            owner.standing().heard(); // The time in the keys is as old as the wait.
            instance.work();
            starter.send(Frame.done(Kind.START));
        }
    }
}
