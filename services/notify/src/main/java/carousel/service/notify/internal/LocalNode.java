package carousel.service.notify.internal;

/**
 * The node that reports an event.
 *
 * @param name the host name
 * @param id the node id
 */
record LocalNode(String name, int id) {
    @Override
    public String toString() {
        return name + "[" + Integer.toUnsignedString(id) + "]";
    }
}
