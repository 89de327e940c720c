package carousel.service.sam.internal.io;

import carousel.sam.protocol.Frame;

/** The supervisor's connection to one instance of an application. */
public interface Child {
    /** Sends a frame without blocking. */
    void send(Frame frame);

    void close();
}
