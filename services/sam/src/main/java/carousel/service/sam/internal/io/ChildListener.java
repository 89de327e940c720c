package carousel.service.sam.internal.io;

import carousel.sam.protocol.Frame;

/** Receives the frames that a supervised application sends to the supervisor. */
public interface ChildListener {
    void received(Child child, Frame frame);
}
