package carousel.blocks;

/** The version of a state in the messages of release 0.2.0. It exists only for {@link StateMessage}. */
record Position(long epoch, long stamp) {}
