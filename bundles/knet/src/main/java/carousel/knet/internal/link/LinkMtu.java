package carousel.knet.internal.link;

import carousel.knet.internal.crypto.CryptoOverhead;

/** The data MTU of one link (knet-wire 5.2). {@link PathMtuDiscovery} determines it. */
public final class LinkMtu {
    private int dataMtuBytes;
    private boolean isKnown;
    private boolean isValid = true;
    private boolean isLimitSilent;

    /** Resets the MTU to that of a link that has never been probed. */
    void reset(int minimumBytes) {
        dataMtuBytes = minimumBytes;
        isKnown = false;
        isValid = true;
    }

    /** Sets the discovered or configured MTU. Below the safe minimum, the link cannot carry data. */
    void found(int foundBytes, CryptoOverhead overhead) {
        dataMtuBytes = foundBytes;
        isKnown = true;
        isValid = foundBytes >= overhead.safeMinimumDataMtu();
    }

    /** Marks the link as unusable for data because discovery failed. */
    void notFound() {
        isKnown = false;
        isValid = false;
    }

    /** Falls back to the safe minimum until the next discovery, because the path may have changed. */
    void markUnknown() {
        isKnown = false;
    }

    void setLimitSilent(boolean isSilent) {
        isLimitSilent = isSilent;
    }

    /** Returns whether the path drops packets above the MTU without reporting an error (an MTU black hole). */
    boolean isLimitSilent() {
        return isLimitSilent;
    }

    /** Returns whether the MTU is large enough to carry data. */
    boolean isValid() {
        return isValid;
    }

    boolean isKnown() {
        return isKnown;
    }

    /** Returns the last data MTU, even if it has since been marked as unknown. */
    public int dataMtuBytes() {
        return dataMtuBytes;
    }

    /** Returns the link's own MTU if it is known, and otherwise the safe minimum. */
    int effectiveDataMtuBytes(CryptoOverhead overhead) {
        return isKnown ? dataMtuBytes : overhead.safeMinimumDataMtu();
    }
}
