package carousel.transport.udp.internal;

/** Errors caused by earlier packets that are pending on a socket. They fail its next send, whatever the destination. */
interface PendingErrors {
    /** The instance for a socket without error reporting, which never has pending errors. */
    PendingErrors NONE = new PendingErrors() {
        @Override
        public boolean isInUse() {
            return false;
        }

        @Override
        public boolean drain() {
            return false;
        }
    };

    /** Returns whether error reporting is enabled on the socket. */
    boolean isInUse();

    /**
     * Removes the pending errors from the socket.
     *
     * @return whether one of them was a network error, which may have failed an unrelated send
     */
    boolean drain();
}
