package carousel.service.sam.internal;

import carousel.sam.protocol.Frame;

/** Receives the frames that an instance sends. */
interface ChildListener {
    void received(Child child, Frame frame);
}
