package carousel.cluster.internal.net;

import carousel.cluster.internal.store.Bytes;
import carousel.cluster.internal.store.ClusterCodec;
import carousel.cluster.internal.store.ClusterException;
import carousel.cluster.internal.store.NodeStore;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongSupplier;

/** The join tokens that this node has issued. Only their hashes are stored. Thread-safe. */
public final class Tokens {
    public static final int MAX_VALID = 32;
    static final String NEW_TOKEN_HINT = "Run \"carousel cluster token\" on a member to create a new one.";

    /** Used and expired tokens are kept up to this total, so that their holders get a precise error. */
    private static final int MAX_STORED = 128;

    private static final long CLOCK_TOLERANCE_MILLIS = 60_000;

    private record Issued(String digest, long createdMillis, long expiresMillis, boolean isUsed)
            implements ClusterCodec.Writer {
        /** Returns whether the token may be used. Setting the clock back must not extend its life indefinitely. */
        boolean isValid(long nowMillis) {
            return !isUsed && nowMillis < expiresMillis && nowMillis >= createdMillis - CLOCK_TOLERANCE_MILLIS;
        }

        @Override
        public void write(DataOutputStream out) throws IOException {
            out.writeUTF(digest);
            out.writeLong(createdMillis);
            out.writeLong(expiresMillis);
            out.writeBoolean(isUsed);
        }

        static Issued read(DataInputStream in) throws IOException {
            return new Issued(in.readUTF(), in.readLong(), in.readLong(), in.readBoolean());
        }
    }

    private final NodeStore store;
    private final LongSupplier clockMillis;
    private volatile List<Issued> issued = List.of();

    public Tokens(NodeStore store, LongSupplier clockMillis) {
        this.store = store;
        this.clockMillis = clockMillis;
    }

    public synchronized void load() throws ClusterException {
        Bytes content = store.disk().read(store.tokenFile());
        try {
            issued = content == null
                    ? List.of()
                    : ClusterCodec.decode(content, in -> ClusterCodec.readList(in, Issued::read));
        } catch (IOException e) {
            throw new ClusterException(
                    "The join tokens in " + store.tokenFile() + " are ignored: " + e.getMessage() + ".");
        }
    }

    public synchronized JoinToken issue(String fingerprint, Duration lifetime) throws ClusterException {
        if (remainingMillis().size() >= MAX_VALID) {
            throw new ClusterException("This node already has " + MAX_VALID
                    + " valid tokens. Use them, or run \"carousel cluster token --revoke\".");
        }
        long now = clockMillis.getAsLong();
        JoinToken token = new JoinToken(fingerprint, Bytes.random(new SecureRandom(), JoinToken.SECRET_BYTES));
        List<Issued> all = new ArrayList<>(issued);
        if (all.size() >= MAX_STORED) {
            all.removeIf(entry -> !entry.isValid(now));
        }
        all.add(new Issued(token.secret().digest(), now, now + lifetime.toMillis(), false));
        save(all);
        return token;
    }

    /** Returns the remaining lifetime of each valid token. */
    public List<Long> remainingMillis() {
        long now = clockMillis.getAsLong();
        return issued.stream()
                .filter(entry -> entry.isValid(now))
                .map(entry -> entry.expiresMillis() - now)
                .toList();
    }

    public void check(Bytes secret) throws ClusterException {
        String digest = secret.digest();
        Issued entry = issued.stream()
                .filter(other -> other.digest().equals(digest))
                .findFirst()
                .orElseThrow(() -> new ClusterException("The token is wrong or was revoked. " + NEW_TOKEN_HINT));
        if (!entry.isValid(clockMillis.getAsLong())) {
            throw new ClusterException(
                    (entry.isUsed() ? "The token has already been used. " : "The token has expired. ")
                            + NEW_TOKEN_HINT);
        }
    }

    /** Marks a valid token as used. This is stored before the join, so that a crash cannot allow a second use. */
    public synchronized void use(Bytes secret) throws ClusterException {
        check(secret);
        mark(secret.digest(), true);
    }

    /** Makes a token usable again after a join that changed nothing. */
    public synchronized void restore(Bytes secret) throws ClusterException {
        mark(secret.digest(), false);
    }

    public synchronized void revokeAll() throws ClusterException {
        store.disk().delete(store.tokenFile());
        issued = List.of();
    }

    private void mark(String digest, boolean isUsed) throws ClusterException {
        save(issued.stream()
                .map(entry -> entry.digest().equals(digest)
                        ? new Issued(digest, entry.createdMillis(), entry.expiresMillis(), isUsed)
                        : entry)
                .toList());
    }

    private void save(List<Issued> all) throws ClusterException {
        store.disk()
                .write(
                        store.tokenFile(),
                        ClusterCodec.encode(out -> ClusterCodec.writeList(out, all)),
                        NodeStore.PRIVATE);
        issued = all;
    }
}
