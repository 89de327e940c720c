package carousel.administration.internal;

import carousel.api.cpg.GroupMember;
import carousel.api.internal.NodeNames;
import carousel.common.crypto.AesGcm;
import carousel.common.group.PeerReply;
import carousel.common.wire.Decoder;
import carousel.common.wire.Encoder;
import carousel.itest.fuzz.GroupInput;
import carousel.itest.fuzz.LoopbackGroup;
import carousel.itest.fuzz.Violation;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Fuzzes the administration group. Nothing may be thrown, and a message that was not encrypted with the key must never
 * become a request. Step 0 sends a message body as an authenticated peer, step 1 encrypts the bytes without adding the
 * envelope, and step 2 sends them unencrypted.
 */
public final class AdministrationTarget implements AuthenticatedPeers.Listener {
    private static final AesGcm KEY = new AesGcm(new byte[128], "carousel.administration 1");
    private static final int PROOF = 2;
    private static final int REQUEST = 3;
    private static final int REPLY = 4;

    private final LoopbackGroup group = new LoopbackGroup();
    private final Catalogue catalogue = new Catalogue();
    private long sent;
    private int requests;

    private AdministrationTarget() {
        AuthenticatedPeers peers = new AuthenticatedPeers(group, new byte[128], () -> NodeNames.NONE, (_, _) -> {});
        peers.join(this);
        group.togglePeer();
        ByteBuffer challenge = ByteBuffer.wrap(Objects.requireNonNull(
                KEY.decrypt(PeerFields.array(group.drain().get(0)), encode(LoopbackGroup.SELF))));
        send(new Encoder()
                .putInt(PROOF)
                .putLong(challenge.getLong(challenge.limit() - Long.BYTES))
                .toBuffer());
        Violation.require(peers.all().contains(LoopbackGroup.PEER), "the peer with the key was not accepted");
    }

    /** Called by Jazzer. */
    public static void fuzzerTestOneInput(byte[] input) {
        GroupInput.play(input, new AdministrationTarget()::take);
    }

    private void take(int step, ByteBuffer message) {
        int before = requests;
        switch (step % 3) {
            case 0 -> send(message);
            case 1 -> group.deliver(encrypt(message));
            default -> {
                group.deliver(message);
                Violation.require(requests == before, "an unencrypted message became a request");
            }
        }
        group.drain();
    }

    private void send(ByteBuffer body) {
        ByteBuffer message =
                new Encoder().putLong(1).putLong(++sent).putBytes(body).toBuffer();
        group.deliver(encrypt(message));
    }

    private static ByteBuffer encrypt(ByteBuffer message) {
        return ByteBuffer.wrap(KEY.encrypt(PeerFields.array(message), encode(LoopbackGroup.PEER)));
    }

    private static byte[] encode(GroupMember member) {
        return new Encoder().putInt(member.nodeId()).putInt(member.processId()).toArray();
    }

    @Override
    public void requested(GroupMember sender, PeerRequest request, Consumer<PeerReply> reply) {
        requests++;
        if (request instanceof PeerRequest.Adopt adopt) {
            var _ = catalogue.merge(adopt.entries());
        }
        Violation.require(
                PeerRequest.read(new Decoder(request.write(new Encoder()).toBuffer()))
                        .equals(request),
                "a request changes when encoded");
        reply.accept(PeerReply.DONE);
    }

    @Override
    public void joined(GroupMember peer) {}

    @Override
    public void left(GroupMember peer) {}

    /** Returns well-formed inputs. */
    public static List<byte[]> seeds() {
        EntryRevision revision = new EntryRevision(1000, 2);
        CatalogueEntry.Deployed bundle = new CatalogueEntry.Deployed(revision, "shop", "1.0.0", "ab12");
        CatalogueEntry.Setting setting = new CatalogueEntry.Setting(revision, "all", "shop", "port", "80");
        byte[] receivers = encode(LoopbackGroup.SELF);
        Stream<Encoder> requests = Stream.of(
                        new PeerRequest.Begin(bundle),
                        new PeerRequest.Chunk(ByteBuffer.allocate(8)),
                        new PeerRequest.End(1000),
                        new PeerRequest.Adopt(List.of(bundle, setting)),
                        new PeerRequest.Fetch("ab12", 0),
                        new PeerRequest.Run(1, "status", 10))
                .map(request -> request.write(new Encoder().putInt(REQUEST).putBytes(receivers)));
        Encoder reply =
                PeerReply.DONE.write(new Encoder().putInt(REPLY).putLong(1).putLong(1));
        return Stream.concat(requests, Stream.of(reply))
                .map(body -> GroupInput.of(body.toBuffer()))
                .toList();
    }
}
