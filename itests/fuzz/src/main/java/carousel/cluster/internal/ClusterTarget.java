package carousel.cluster.internal;

import carousel.cluster.internal.command.InitialConfiguration;
import carousel.cluster.internal.net.AdmissionReply;
import carousel.cluster.internal.net.AdmissionRequest;
import carousel.cluster.internal.protocol.Edits;
import carousel.cluster.internal.protocol.MemberReply;
import carousel.cluster.internal.protocol.MemberRequest;
import carousel.cluster.internal.store.Bytes;
import carousel.cluster.internal.store.ClusterCodec;
import carousel.cluster.internal.store.ClusterException;
import carousel.cluster.internal.store.ClusterMember;
import carousel.cluster.internal.store.ConfigText;
import carousel.cluster.internal.store.ListedNode;
import carousel.cluster.internal.store.Revision;
import carousel.itest.fuzz.Input;
import carousel.itest.fuzz.Violation;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Fuzzes the messages of {@code carousel cluster} and its edits of corosync.conf. The first byte selects the kind of
 * input. Only the declared exceptions may be thrown, and a join may add nothing but its own node.
 */
public final class ClusterTarget {
    private static final int REQUEST = 0;
    private static final int REPLY = 1;
    private static final int JOIN_REQUEST = 2;
    private static final int JOIN_REPLY = 3;
    private static final int FILE = 4;

    private static final Revision BASE = oneNodeCluster();
    private static final AdmissionRequest JOIN = new AdmissionRequest(
            AdmissionRequest.Kind.JOIN, Bytes.of("secret"), "node2", "192.0.2.2", "", "root", false, 0);

    private ClusterTarget() {}

    private static Revision oneNodeCluster() {
        try {
            return Revision.first(
                    InitialConfiguration.create("fuzzed", new UUID(1, 2), "node1", List.of("192.0.2.1")),
                    Bytes.of("key"),
                    new ClusterMember(1, "first", ClusterMember.Role.VOTER),
                    Revision.DEFAULT_PORT);
        } catch (ClusterException e) {
            throw new IllegalStateException(e);
        }
    }

    /** Called by Jazzer. */
    public static void fuzzerTestOneInput(byte[] bytes) throws IOException {
        Input input = new Input(bytes);
        switch (input.nextByte()) {
            case REQUEST -> decode(input.rest(), MemberRequest::read);
            case REPLY -> decode(input.rest(), MemberReply::read);
            case JOIN_REPLY -> decode(input.rest(), AdmissionReply::read);
            case JOIN_REQUEST -> {
                AdmissionRequest request = decode(input.rest(), AdmissionRequest::read);
                if (request != null) {
                    join(BASE, request);
                }
            }
            default -> applyAndJoin(input.rest());
        }
    }

    /** Adds the checksum, which the fuzzer could not guess. Returns null if the message is rejected. */
    private static <T extends ClusterCodec.Writer> @Nullable T decode(byte[] fields, ClusterCodec.Reader<T> reader)
            throws IOException {
        T message;
        try {
            message = ClusterCodec.decode(ClusterCodec.encode(out -> out.write(fields)), reader);
        } catch (IOException rejected) {
            return null;
        }
        Violation.require(
                message.equals(ClusterCodec.decode(ClusterCodec.encode(message), reader)),
                "a message changes when encoded");
        return message;
    }

    private static void applyAndJoin(byte[] file) throws IOException {
        Revision applied;
        try {
            applied = Edits.apply(BASE, ConfigText.parse(new Bytes(file)), "");
        } catch (IOException | ClusterException rejected) {
            return;
        }
        join(applied, JOIN);
    }

    private static void join(Revision base, AdmissionRequest request) throws IOException {
        Revision joined;
        try {
            joined =
                    Edits.join(base, request.name(), List.of(request.addresses().split(",", -1)), "new", Set.of(1));
        } catch (ClusterException rejected) {
            return;
        }
        ConfigText written = ConfigText.parse(joined.text().bytes());
        ListedNode added = ListedNode.find(written, joined.highestNodeId()).orElseThrow();
        Violation.require(added.name().equals(request.name()) && added.votes() == 0, "the new node is " + added);
        Violation.require(written.without(added.section()).equals(base.text()), "a join changes other lines");
    }

    /** Returns well-formed inputs. */
    public static List<byte[]> seeds() {
        return List.of(
                seed(REQUEST, MemberRequest.of(MemberRequest.Kind.COMMIT, BASE)),
                seed(
                        REPLY,
                        new MemberReply(
                                MemberReply.Result.OK, "warning", new MemberReply.Progress(1, 2, 3, 4, 5, true), BASE)),
                seed(JOIN_REQUEST, JOIN),
                seed(JOIN_REPLY, new AdmissionReply(BASE, true, "")),
                seed(FILE, out -> out.write(BASE.text().bytes().array())));
    }

    /** Replaces the format version with the kind, and removes the checksum. */
    private static byte[] seed(int kind, ClusterCodec.Writer message) {
        byte[] encoded = ClusterCodec.encode(message).array();
        encoded[0] = (byte) kind;
        return Arrays.copyOf(encoded, encoded.length - Integer.BYTES);
    }
}
