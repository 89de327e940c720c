package carousel.service.sam.internal.io;

import carousel.sam.protocol.Frame;

/** Receives the frames that an instance sends. */
public interface ChildListener {
    void received(Child child, Frame frame);
}
