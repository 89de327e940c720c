package carousel.service.notify.internal;

/** The host name and node id of the node that reports an event. */
record LocalNode(String name, int id) {
    @Override
    public String toString() {
        return name + "[" + Integer.toUnsignedString(id) + "]";
    }
}
