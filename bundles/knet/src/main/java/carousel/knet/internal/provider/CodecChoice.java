package carousel.knet.internal.provider;

import carousel.api.internal.SubsystemLog;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Selects the provider for one key or compression model. A provider must first exchange messages with a reference,
 * which is the provider in use, or else a built-in one. Use it on the event loop only.
 */
@SuppressWarnings("ReferenceEquality") // Services are compared by identity.
public final class CodecChoice<P, C extends Codec> {
    private static final Logger LOG = SubsystemLog.of("KNET");
    private static final List<Integer> SAMPLE_BYTES = List.of(128, 1001, 16_000);

    /** Limits the work that a flood of damaged packets causes. */
    private static final int MAX_REJECTIONS_PER_REVIEW = 64;

    private final ProviderFailures failures;
    private final Function<P, @Nullable C> factory;
    private @Nullable P provider;
    private @Nullable P reference;
    private @Nullable C codec;
    private @Nullable C referenceCodec;
    private long rejectedPackets;

    /** @param factory creates a provider's codec, or returns null if the provider does not support the settings */
    public CodecChoice(ProviderFailures failures, Function<P, @Nullable C> factory) {
        this.failures = failures;
        this.factory = factory;
    }

    public @Nullable P provider() {
        return provider;
    }

    public @Nullable C codec() {
        return codec;
    }

    /** Uses the first of these providers that works. */
    public void select(List<P> candidates) {
        List<P> working = candidates.stream()
                .filter(candidate -> !failures.isDropped(candidate))
                .toList();
        if (working.stream().noneMatch(candidate -> candidate == reference)) {
            forgetReference();
        }
        for (P candidate : working) {
            if (candidate == provider || tryToUse(candidate, working)) {
                return;
            }
        }
        close();
        failures.retryLater(candidates);
    }

    private boolean tryToUse(P candidate, List<P> working) {
        C created = null;
        try {
            created = factory.apply(candidate);
            if (created == null) {
                return false;
            }
            P checkedAgainst = check(candidate, created, working);
            close();
            provider = candidate;
            reference = checkedAgainst;
            codec = created;
            rejectedPackets = 0;
            return true;
        } catch (Throwable e) {
            failures.drop(candidate, e);
            release(created);
            return false;
        }
    }

    /** Throws unless a codec works. Returns the reference, or null if there is none. */
    private @Nullable P check(P candidate, C created, List<P> working) {
        List<P> references = new ArrayList<>();
        working.stream().filter(other -> other == provider).forEach(references::add);
        if (!failures.origin(candidate).isBuiltIn()) {
            working.stream().filter(other -> failures.origin(other).isBuiltIn()).forEach(references::add);
            require(readsSamples(created, created), "it cannot read what it writes");
        }
        for (P other : references) {
            C proven = openIfWorking(other);
            if (proven != null) {
                try {
                    String bundle = failures.origin(other).bundle();
                    require(readsSamples(created, proven), "it cannot read what the bundle " + bundle + " writes");
                    require(readsSamples(proven, created), "the bundle " + bundle + " cannot read what it writes");
                    return other;
                } finally {
                    release(proven);
                }
            }
        }
        return null;
    }

    /** Returns a new codec if it reads its own output, so that no provider is blamed for the fault of another. */
    private @Nullable C openIfWorking(P other) {
        C created = null;
        try {
            created = factory.apply(other);
            if (created != null && created.isReadBy(created, sample(SAMPLE_BYTES.get(0)))) {
                return created;
            }
        } catch (Throwable e) {
            failures.drop(other, e);
        }
        release(created);
        return null;
    }

    private static boolean readsSamples(Codec reader, Codec writer) {
        return SAMPLE_BYTES.stream().allMatch(bytes -> writer.isReadBy(reader, sample(bytes)));
    }

    /** Returns compressible bytes. Like a packet's payload, they do not start at the beginning of a direct buffer. */
    private static ByteBuffer sample(int bytes) {
        ByteBuffer sample = ByteBuffer.allocateDirect(1 + bytes);
        for (int i = 0; i <= bytes; i++) {
            sample.put((byte) (i % 7 * 41 + i / 100));
        }
        return sample.position(1);
    }

    private static void require(boolean condition, String otherwise) {
        if (!condition) {
            throw new FailedCheckException(otherwise);
        }
    }

    /** Decodes a peer's packet. Returns false if it is invalid, or if the provider is missing or fails. */
    public boolean decode(ByteBuffer source, ByteBuffer target) {
        C current = codec;
        if (current == null) {
            return false;
        }
        int from = source.position();
        int to = source.limit();
        int start = target.position();
        int end = target.limit();
        Throwable thrown = null;
        try {
            if (current.decode(source, target)) {
                return true;
            }
        } catch (Throwable e) {
            thrown = e;
        }
        source.limit(to).position(from);
        target.limit(end).position(start);
        rejectedPackets++;
        boolean isDue = Long.bitCount(rejectedPackets) == 1 || rejectedPackets % MAX_REJECTIONS_PER_REVIEW == 0;
        if ((isDue || thrown != null) && isReadByReference(current, source, target)) {
            return true;
        }
        if (thrown != null) {
            renew();
        }
        return false;
    }

    /** Decodes a rejected packet with the reference, and drops the provider if it was wrong to reject it. */
    private boolean isReadByReference(C suspect, ByteBuffer source, ByteBuffer target) {
        if (reference == null) {
            return false;
        }
        ByteBuffer message = target.slice();
        boolean isRead = false;
        try {
            C proven = referenceCodec();
            if (proven != null && proven.decode(source.duplicate(), message)) {
                isRead = true;
                target.position(target.position() + message.position());
                // The reference may tolerate some damage, so only its own encoding of the message is proof.
                require(proven.isReadBy(suspect, message.flip()), "it rejects valid packets");
            }
        } catch (Throwable e) {
            if (isRead) {
                drop(e);
            }
        }
        return isRead;
    }

    /** Returns whether there is another provider for {@link #verify}. */
    public boolean hasReference() {
        return reference != null;
    }

    /** Drops the provider and returns false if the reference cannot restore a message that it has encoded. */
    public boolean verify(ByteBuffer encoded, ByteBuffer message, ByteBuffer scratch) {
        try {
            C proven = referenceCodec();
            if (proven != null
                    && !(proven.decode(encoded.duplicate(), scratch.clear())
                            && scratch.flip().equals(message))) {
                drop(new FailedCheckException("it has written a message that the previous provider cannot read"));
            }
        } catch (Throwable e) {
            forgetReference();
        }
        return codec != null;
    }

    private @Nullable C referenceCodec() {
        if (referenceCodec == null && reference != null) {
            referenceCodec = factory.apply(reference);
        }
        return referenceCodec;
    }

    private void forgetReference() {
        release(referenceCodec);
        referenceCodec = null;
        reference = null;
    }

    /** Replaces a codec that has thrown, perhaps for a damaged packet. Drops the provider only if the new one fails. */
    private void renew() {
        P current = provider;
        if (current != null) {
            release(codec);
            codec = openIfWorking(current);
            if (codec == null) {
                drop(new IllegalStateException("it cannot read what it writes"));
            }
        }
    }

    /** Drops the provider in use. */
    public void drop(Throwable cause) {
        if (provider != null) {
            failures.drop(provider, cause);
        }
        close();
    }

    public void close() {
        release(codec);
        codec = null;
        provider = null;
        forgetReference();
    }

    private static void release(@Nullable Codec released) {
        try {
            if (released != null) {
                released.close();
            }
        } catch (Throwable e) {
            LOG.debug("A crypto or compression provider failed to release its resources", e);
        }
    }
}
