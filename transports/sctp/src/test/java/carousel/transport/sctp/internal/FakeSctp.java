package carousel.transport.sctp.internal;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/** A fake SCTP stack that the test controls. */
final class FakeSctp implements Sctp {
    static final InetSocketAddress LOCAL = new InetSocketAddress(InetAddress.getLoopbackAddress(), 5405);

    /** An outgoing or incoming association. */
    static final class FakeAssociation implements Association {
        final AssociationListener listener;
        final List<Integer> sentBytes = new ArrayList<>();
        boolean isFull;
        boolean isAborted;

        FakeAssociation(AssociationListener listener) {
            this.listener = listener;
        }

        @Override
        public boolean send(ByteBuffer packet) {
            if (!isFull) {
                sentBytes.add(packet.remaining());
            }
            return !isFull;
        }

        @Override
        public void abort() {
            isAborted = true;
        }
    }

    final List<FakeAssociation> opened = new ArrayList<>();
    boolean isClosed;
    boolean failsImmediately;

    FakeAssociation last() {
        return opened.get(opened.size() - 1);
    }

    @Override
    public InetSocketAddress localAddress() {
        return LOCAL;
    }

    @Override
    public Association connect(InetSocketAddress remote, AssociationListener listener) throws IOException {
        if (failsImmediately) {
            throw new IOException("Cannot assign requested address");
        }
        FakeAssociation association = new FakeAssociation(listener);
        opened.add(association);
        return association;
    }

    @Override
    public void close() {
        isClosed = true;
    }
}
