package carousel.knet.internal.link;

import carousel.api.knet.PeerKind;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/** The peers. Lookup by id needs no hashing or boxing, and iteration is in id order. */
public final class HostTable {
    public static final int MAX_HOST_ID = 65_535;

    private static final int PAGE_SIZE = 256;

    private final @Nullable PeerHost[] @Nullable [] pages = new @Nullable PeerHost[PAGE_SIZE] @Nullable [];

    /** Copied on every change, so that callbacks can add or remove hosts during an iteration. */
    private PeerHost[] all = new PeerHost[0];

    public @Nullable PeerHost get(int id) {
        @Nullable PeerHost[] page = pages[id >> 8];
        return page == null ? null : page[id & 0xff];
    }

    /** Returns the host with this id, or null. Unlike {@link #get}, it accepts an id that is out of range. */
    public @Nullable PeerHost find(int id) {
        return id < 0 || id > MAX_HOST_ID ? null : get(id);
    }

    /** Returns a snapshot of all hosts in id order. The caller must not modify the array. */
    public PeerHost[] all() {
        return all;
    }

    /** Returns whether a peer responds that is a Corosync daemon, or has not yet shown that it is none. */
    public boolean mayHaveDaemon() {
        for (PeerHost host : all) {
            if ((host.kind() == PeerKind.COROSYNC || host.kind() == PeerKind.UNKNOWN) && host.hasCountedPong()) {
                return true;
            }
        }
        return false;
    }

    public void add(PeerHost host) {
        @Nullable PeerHost[] page = pages[host.id >> 8];
        if (page == null) {
            page = new @Nullable PeerHost[PAGE_SIZE];
            pages[host.id >> 8] = page;
        }
        page[host.id & 0xff] = host;
        int index = 0;
        while (index < all.length && all[index].id < host.id) {
            index++;
        }
        PeerHost[] grown = Arrays.copyOf(all, all.length + 1);
        System.arraycopy(all, index, grown, index + 1, all.length - index);
        grown[index] = host;
        all = grown;
    }

    public void remove(PeerHost host) {
        @Nullable PeerHost[] page = pages[host.id >> 8];
        if (page != null) {
            page[host.id & 0xff] = null;
        }
        all = Arrays.stream(all).filter(other -> other != host).toArray(PeerHost[]::new);
    }
}
