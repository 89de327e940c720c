package carousel.service.notify.internal;

/** A destination for events. A single thread calls all methods, and they may block. */
interface NotificationReceiver extends AutoCloseable {
    /** Makes one attempt to deliver an event. */
    void send(Notification notification) throws DeliveryException, InterruptedException;

    /** Returns whether the receiver runs a user's code for each event, which may connect to the node. */
    default boolean mayQueryNode() {
        return false;
    }

    @Override
    default void close() {}
}
