package carousel.administration.internal;

import carousel.administration.internal.CatalogueEntry.Deployed;
import carousel.common.wire.Decoder;
import carousel.common.wire.Encoder;
import java.nio.ByteBuffer;
import java.util.List;

/** A request from one node to its peers. */
sealed interface PeerRequest {
    Encoder write(Encoder out);

    /** Starts a trial: a bundle change that is rolled back unless it is adopted. Fails if another trial is open. */
    record Begin(Deployed change) implements PeerRequest {
        @Override
        public Encoder write(Encoder out) {
            return out.putString("begin").putBytes(CatalogueEntry.encode(List.of(change)));
        }
    }

    /** Carries the next chunk of the jar that is being deployed. */
    record Chunk(ByteBuffer bytes) implements PeerRequest {
        @Override
        public Encoder write(Encoder out) {
            return out.putString("piece").putBytes(bytes);
        }
    }

    /** Checks that the jar being deployed is complete, is allowed to run, and resolves. */
    record Check() implements PeerRequest {
        @Override
        public Encoder write(Encoder out) {
            return out.putString("check");
        }
    }

    /** Applies the pending bundle change on the receiving node, without committing it. */
    record Apply() implements PeerRequest {
        @Override
        public Encoder write(Encoder out) {
            return out.putString("apply");
        }
    }

    /** Ends a bundle change. The node rolls the change back unless an {@code Adopt} request has committed it. */
    record End(long revisionMillis) implements PeerRequest {
        @Override
        public Encoder write(Encoder out) {
            return out.putString("end").putLong(revisionMillis);
        }
    }

    /** Merges entries into the receiver's catalogue of deployed bundles and shared configurations. */
    record Adopt(List<? extends CatalogueEntry> entries) implements PeerRequest {
        @Override
        public Encoder write(Encoder out) {
            return out.putString("adopt").putBytes(CatalogueEntry.encode(entries));
        }
    }

    /** Requests the time of the catalogue's latest revision. */
    record Latest() implements PeerRequest {
        @Override
        public Encoder write(Encoder out) {
            return out.putString("latest");
        }
    }

    /** Requests a chunk of a jar. An empty chunk marks the end. */
    record Fetch(String digest, int offset) implements PeerRequest {
        @Override
        public Encoder write(Encoder out) {
            return out.putString("fetch").putString(digest).putInt(offset);
        }
    }

    /** Checks whether a deployed bundle is running. */
    record Inspect(String name) implements PeerRequest {
        @Override
        public Encoder write(Encoder out) {
            return out.putString("inspect").putString(name);
        }
    }

    /** Runs a shell command. */
    record Run(long number, String line, int timeoutSeconds) implements PeerRequest {
        @Override
        public Encoder write(Encoder out) {
            return out.putString("run").putLong(number).putString(line).putInt(timeoutSeconds);
        }
    }

    /** Interrupts the shell command that the sender started with a {@code Run} request of the same number. */
    record Cancel(long number) implements PeerRequest {
        @Override
        public Encoder write(Encoder out) {
            return out.putString("cancel").putLong(number);
        }
    }

    static PeerRequest read(Decoder bytes) {
        String kind = bytes.getString();
        return switch (kind) {
            case "begin" -> {
                if (!(CatalogueEntry.read(new Decoder(bytes.getBuffer())) instanceof Deployed bundle)) {
                    throw new IllegalArgumentException("a deployment begins with a setting instead of a bundle");
                }
                yield new Begin(bundle);
            }
            case "piece" -> new Chunk(bytes.getBuffer());
            case "check" -> new Check();
            case "apply" -> new Apply();
            case "end" -> new End(bytes.getLong());
            case "adopt" -> new Adopt(PeerFields.decodeAll(bytes.getBuffer(), CatalogueEntry::read));
            case "latest" -> new Latest();
            case "fetch" -> new Fetch(bytes.getString(), bytes.getInt());
            case "inspect" -> new Inspect(bytes.getString());
            case "run" -> new Run(bytes.getLong(), bytes.getString(), bytes.getInt());
            case "cancel" -> new Cancel(bytes.getLong());
            default -> throw new IllegalArgumentException("unknown request type \"" + kind + "\"");
        };
    }
}
