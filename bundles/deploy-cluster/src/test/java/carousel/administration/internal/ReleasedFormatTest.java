package carousel.administration.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;

import carousel.api.cpg.CpgSession;
import carousel.api.cpg.GroupMember;
import carousel.api.internal.NodeNames;
import carousel.api.internal.cpg.InternalGroupListener;
import carousel.common.crypto.AesGcm;
import carousel.common.group.PeerReply;
import carousel.common.wire.Decoder;
import carousel.common.wire.Encoder;
import carousel.itest.doubles.SimulatedGroup;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** All literal bytes were produced by release 0.3.0. */
class ReleasedFormatTest {
    private static final EntryRevision REVISION = new EntryRevision(1000, 2);
    private static final CatalogueEntry.Deployed BUNDLE = new CatalogueEntry.Deployed(REVISION, "shop", "1.0", "ab");
    private static final List<CatalogueEntry> ENTRIES = List.of(
            BUNDLE,
            new CatalogueEntry.Setting(REVISION, "all", "p", "k", "\u00e4"),
            new CatalogueEntry.Setting(REVISION, "web", "p", "k", null));

    private static ByteBuffer bytes(String hex) {
        return ByteBuffer.wrap(HexFormat.of().parseHex(hex));
    }

    private static void assertFormat(PeerRequest request, String hex) {
        assertEquals(bytes(hex), request.write(new Encoder()).toBuffer());
        assertEquals(request, PeerRequest.read(new Decoder(bytes(hex))));
    }

    @Test
    void requestsAreUnchanged() {
        assertFormat(
                new PeerRequest.Begin(BUNDLE),
                "00000005626567696e0000002b00000000000003e8000000020000000662756e646c650000000473686f7000"
                        + "000003312e30000000026162");
        assertFormat(new PeerRequest.Chunk(bytes("0102")), "000000057069656365000000020102");
        assertFormat(new PeerRequest.Check(), "00000005636865636b");
        assertFormat(new PeerRequest.Apply(), "000000056170706c79");
        assertFormat(new PeerRequest.End(1000), "00000003656e6400000000000003e8");
        assertFormat(
                new PeerRequest.Adopt(ENTRIES),
                "0000000561646f70740000007b00000000000003e8000000020000000662756e646c650000000473686f7000"
                        + "000003312e3000000002616200000000000003e8000000020000000373657400000003616c6c000000017000"
                        + "0000016b00000002c3a400000000000003e80000000200000005756e73657400000003776562000000017000"
                        + "0000016b");
        assertFormat(new PeerRequest.Latest(), "000000066c6174657374");
        assertFormat(new PeerRequest.Fetch("ab", 3), "00000005666574636800000002616200000003");
        assertFormat(new PeerRequest.Inspect("shop"), "00000007696e73706563740000000473686f70");
        assertFormat(new PeerRequest.Run(4, "ring", 5), "0000000372756e00000000000000040000000472696e6700000005");
        assertFormat(new PeerRequest.Cancel(4), "0000000663616e63656c0000000000000004");
    }

    @Test
    void replyIsUnchanged() {
        PeerReply reply = new PeerReply(7, bytes("0102"), "no");
        ByteBuffer released = bytes("00000007000000020102000000026e6f");
        assertEquals(released, reply.write(new Encoder()).toBuffer());
        assertEquals(reply, PeerReply.read(new Decoder(released)));
    }

    @Test
    void readsAReleasedCatalogue(@TempDir Path directory) throws Exception {
        ByteBuffer released =
                bytes("1f8b08000000000000ff63600001e61740820988d9924af3527252812c96e28cfc029094a19e014832318901"
                        + "552973716a09884accc901528c20b58cd920b9c34bd054b296e641d596a72621d4020021cf4f9d7b000000");
        Files.write(directory.resolve("catalogue"), PeerFields.array(released));
        assertEquals(ENTRIES, new CatalogueStore(directory).open());
    }

    @Test
    void answersAReleasedChallenge() {
        SimulatedGroup group = new SimulatedGroup(0, 2);
        AuthenticatedPeers peers =
                new AuthenticatedPeers(group.cpg(2, 7), new byte[128], () -> NodeNames.NONE, (_, _) -> {});
        peers.join(new IgnoringListener());
        InternalGroupListener participant = (_, _) -> {};
        CpgSession released = group.cpg(1, 9).join(AuthenticatedPeers.GROUP, participant);
        group.settle();

        List<byte[]> sent = new ArrayList<>();
        var _ = released.multicast(
                bytes("66a37e5be79ff66976d4c34c5bc11b679f0f8f52dbb7eb087dd8f63cfc528f84e6eb2fe164fc74de94a9012d"
                        + "c34d228c197b8e51d8c6d3116804bea8"));
        group.onSend((_, message) -> sent.add(PeerFields.array(message)));
        group.settle();

        byte[] proof = new AesGcm(new byte[128], "carousel.administration 1")
                .decrypt(sent.getLast(), bytes("0000000200000007").array());
        assertNotNull(proof);
        assertEquals(
                "0000000c" + "00000002" + "0000000000000006", HexFormat.of().formatHex(proof, 16, proof.length));
    }

    private static final class IgnoringListener implements AuthenticatedPeers.Listener {
        @Override
        public void joined(GroupMember peer) {}

        @Override
        public void left(GroupMember peer) {}

        @Override
        public void requested(GroupMember sender, PeerRequest request, Consumer<PeerReply> reply) {}
    }
}
