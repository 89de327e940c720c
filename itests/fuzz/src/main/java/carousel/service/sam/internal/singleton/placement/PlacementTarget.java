package carousel.service.sam.internal.singleton.placement;

import carousel.api.internal.NodeNames;
import carousel.api.quorum.QuorumState;
import carousel.api.totem.Lease;
import carousel.api.totem.RingId;
import carousel.itest.doubles.ManualLoop;
import carousel.itest.fuzz.GroupInput;
import carousel.itest.fuzz.LoopbackGroup;
import carousel.itest.fuzz.Violation;
import carousel.service.sam.internal.singleton.lease.TakeoverDelay;
import carousel.service.sam.internal.singleton.placement.MaintenanceModes.Kind;
import carousel.service.sam.internal.singleton.placement.MaintenanceModes.Mode;
import carousel.service.sam.internal.singleton.placement.MaintenanceModes.Setting;
import carousel.service.sam.internal.singleton.token.FencingTokens;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Fuzzes the placement of a singleton with the reports of another node. Nothing may be thrown. The node may start an
 * instance only with quorum, after its previous one has exited, and with a higher fencing token.
 */
public final class PlacementTarget {
    private static final String NAME = "web";
    private static final Map<String, LocalState> READY = Map.of(NAME, new LocalState(Availability.READY, false));
    private static final PlacementSettings SETTINGS = new PlacementSettings(1, Set.of(1, 2), NodeNames.NONE);

    private final ManualLoop loop = new ManualLoop();
    private final LoopbackGroup cpg = new LoopbackGroup();
    private final FencingTokens tokens = new FencingTokens(new AtomicLong(), 0, () -> 0);
    private final Placement placement = new Placement(
            SETTINGS,
            loop,
            this::quorum,
            () -> Lease.NOT_REQUIRED,
            tokens,
            new MaintenanceReplica(
                    loop, tokens, MaintenanceModes.NONE, modes -> CompletableFuture.completedFuture(null)),
            new Checks());
    private final PlacementGroup group = new PlacementGroup(loop, placement);
    private long ringSequence;
    private long lastToken;
    private boolean isQuorate;
    private boolean isRunning;

    private PlacementTarget() {}

    /** Called by Jazzer. */
    public static void fuzzerTestOneInput(byte[] input) {
        new PlacementTarget().play(input);
    }

    private void play(byte[] input) {
        group.use(cpg);
        placement.localChanged(READY, Set.of());
        toggleQuorum();
        cpg.togglePeer();
        cpg.drain();
        GroupInput.play(input, this::take);
    }

    private void take(int step, ByteBuffer message) {
        switch (step) {
            case 1 -> cpg.togglePeer();
            case 2 -> toggleQuorum();
            case 3 -> loop.advanceMillis(TakeoverDelay.millisAfter(0));
            case 4 -> {
                isRunning = false;
                placement.localChanged(READY, Set.of(lastToken));
            }
            default -> cpg.deliver(message);
        }
        cpg.drain();
        loop.run();
        cpg.drain();
    }

    private void toggleQuorum() {
        isQuorate = !isQuorate;
        ringSequence++;
        placement.checkQuorum();
    }

    private QuorumState quorum() {
        return new QuorumState(true, isQuorate, new RingId(1, ringSequence), List.of(1, 2));
    }

    private final class Checks implements Placement.Actions {
        @Override
        public void send(PlacementReport report) {
            group.send(report);
        }

        @Override
        public void start(String name, long token, Lease lease) {
            Violation.require(isQuorate, "an instance starts without quorum");
            Violation.require(!isRunning, "a second instance starts");
            Violation.require(token > lastToken, "the token " + token + " follows " + lastToken);
            Violation.require(!placement.view().modes().forbidsStart(name), "a disabled or frozen singleton starts");
            isRunning = true;
            lastToken = token;
        }

        @Override
        public void stop(String name, long token, long timeoutMillis, String reason) {
            Violation.require(isRunning && token == lastToken, "an unknown instance is stopped");
        }

        @Override
        public void store(long token) {
            loop.execute(() -> placement.stored(token));
        }

        @Override
        public void updated() {
            Violation.require(
                    placement.status().all().keySet().stream().allMatch(NAME::equals), "a peer adds a singleton");
            placement.view().modes().state(); // must not throw
        }
    }

    /** Returns well-formed inputs, in which the peer acknowledges the first claim and then runs a newer instance or sets modes. */
    public static List<byte[]> seeds() {
        long first = (1L << 32) + 1;
        PlacementReport.Entry newer = new PlacementReport.Entry(Availability.BUSY, first + 1, true, first + 1, true, 0);
        Setting on = new Setting(1, 1);
        MaintenanceModes modes = MaintenanceModes.of(Mode.standby(1), on)
                .merge(MaintenanceModes.of(new Mode(Kind.FROZEN, NAME), on))
                .merge(MaintenanceModes.of(new Mode(Kind.PREFERRED, NAME), on));
        return List.of(
                GroupInput.of(report(first, Map.of(), Set.of(), modes).encode()),
                GroupInput.of(
                        report(0, Map.of(), Set.of(), MaintenanceModes.NONE).encode(),
                        report(first, Map.of(), Set.of(new PlacementReport.Claim(1, first)), MaintenanceModes.NONE)
                                .encode(),
                        report(first + 1, Map.of(NAME, newer), Set.of(), MaintenanceModes.NONE)
                                .encode()));
    }

    private static PlacementReport report(
            long highestToken,
            Map<String, PlacementReport.Entry> entries,
            Set<PlacementReport.Claim> claims,
            MaintenanceModes modes) {
        PlacementReport.Modes copy = new PlacementReport.Modes(modes, true, true, false, 0, Set.of());
        return new PlacementReport(
                highestToken, false, entries, claims, copy, Map.of(), Map.of(), 0, Shutdown.NONE, null, Set.of());
    }
}
