package carousel.blocks.internal.replication;

/** Transfers a {@link Machine}'s state in one piece, as release 0.2.0 does. Called on the machine's thread. */
public interface WholeState {
    byte[] save();

    void load(byte[] saved);
}
