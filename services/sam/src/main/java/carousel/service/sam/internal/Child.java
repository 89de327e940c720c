package carousel.service.sam.internal;

import carousel.sam.protocol.Frame;

/** The supervisor's connection to one instance of an application. */
interface Child {
    /** Sends a frame without blocking. */
    void send(Frame frame);

    void close();
}
