package carousel.administration.internal;

import carousel.administration.internal.CatalogueEntry.Deployed;
import java.nio.ByteBuffer;
import java.util.List;

/** A request from one node to its peers. */
sealed interface PeerRequest {
    Wire write(Wire wire);

    /** Starts a trial: a bundle change that is rolled back unless it is adopted. Fails if another trial is open. */
    record Begin(Deployed change) implements PeerRequest {
        @Override
        public Wire write(Wire wire) {
            return wire.put("begin").put(CatalogueEntry.encode(List.of(change)));
        }
    }

    /** Carries the next chunk of the jar that is being deployed. */
    record Chunk(ByteBuffer bytes) implements PeerRequest {
        @Override
        public Wire write(Wire wire) {
            return wire.put("piece").put(bytes);
        }
    }

    /** Checks that the jar being deployed is complete, is allowed to run, and resolves. */
    record Check() implements PeerRequest {
        @Override
        public Wire write(Wire wire) {
            return wire.put("check");
        }
    }

    /** Applies the pending bundle change on the receiving node, without committing it. */
    record Apply() implements PeerRequest {
        @Override
        public Wire write(Wire wire) {
            return wire.put("apply");
        }
    }

    /** Ends a bundle change. The node rolls the change back unless an {@code Adopt} request has committed it. */
    record End(long revisionMillis) implements PeerRequest {
        @Override
        public Wire write(Wire wire) {
            return wire.put("end").putLong(revisionMillis);
        }
    }

    /** Merges entries into the receiver's catalogue of deployed bundles and shared configurations. */
    record Adopt(List<? extends CatalogueEntry> entries) implements PeerRequest {
        @Override
        public Wire write(Wire wire) {
            return wire.put("adopt").put(CatalogueEntry.encode(entries));
        }
    }

    /** Requests the time of the catalogue's latest revision. */
    record Latest() implements PeerRequest {
        @Override
        public Wire write(Wire wire) {
            return wire.put("latest");
        }
    }

    /** Requests a chunk of a jar. An empty chunk marks the end. */
    record Fetch(String digest, int offset) implements PeerRequest {
        @Override
        public Wire write(Wire wire) {
            return wire.put("fetch").put(digest).put(offset);
        }
    }

    /** Checks whether a deployed bundle is running. */
    record Inspect(String name) implements PeerRequest {
        @Override
        public Wire write(Wire wire) {
            return wire.put("inspect").put(name);
        }
    }

    /** Runs a shell command. */
    record Run(long number, String line, int timeoutSeconds) implements PeerRequest {
        @Override
        public Wire write(Wire wire) {
            return wire.put("run").putLong(number).put(line).put(timeoutSeconds);
        }
    }

    /** Interrupts the shell command that the sender started with a {@code Run} request of the same number. */
    record Cancel(long number) implements PeerRequest {
        @Override
        public Wire write(Wire wire) {
            return wire.put("cancel").putLong(number);
        }
    }

    static PeerRequest read(ByteBuffer bytes) {
        String kind = Wire.text(bytes);
        return switch (kind) {
            case "begin" -> {
                if (!(CatalogueEntry.read(Wire.bytes(bytes)) instanceof Deployed bundle)) {
                    throw new IllegalArgumentException("a deployment begins with a setting instead of a bundle");
                }
                yield new Begin(bundle);
            }
            case "piece" -> new Chunk(Wire.bytes(bytes));
            case "check" -> new Check();
            case "apply" -> new Apply();
            case "end" -> new End(bytes.getLong());
            case "adopt" -> new Adopt(Wire.list(Wire.bytes(bytes), CatalogueEntry::read));
            case "latest" -> new Latest();
            case "fetch" -> new Fetch(Wire.text(bytes), bytes.getInt());
            case "inspect" -> new Inspect(Wire.text(bytes));
            case "run" -> new Run(bytes.getLong(), Wire.text(bytes), bytes.getInt());
            case "cancel" -> new Cancel(bytes.getLong());
            default -> throw new IllegalArgumentException("unknown request type \"" + kind + "\"");
        };
    }
}
