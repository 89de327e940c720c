package carousel.service.sam.internal.singleton.placement;

import static org.junit.jupiter.api.Assertions.assertEquals;

import carousel.api.quorum.QuorumState;
import carousel.api.totem.FailoverTimes;
import carousel.api.totem.FailoverTimes.Guarantee;
import carousel.api.totem.Lease;
import carousel.api.totem.RingId;
import carousel.itest.doubles.ManualLoop;
import carousel.service.sam.internal.FakeKernel;
import carousel.service.sam.internal.singleton.lease.TakeoverDelay;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Follows the boot id and the state directory of node 3 to the decision whether a takeover must wait for its earlier
 * process. A clone of a disk has the same device and inode numbers, so one directory stands for both disks.
 */
class CopiedHostRulesTest {
    private static final FailoverTimes TIMES = new FailoverTimes(Guarantee.LEASE, 3000, 4000, 9000, 0, 9000);
    private static final Set<Integer> ALL = Set.of(1, 2, 3);

    private final ManualLoop loop = new ManualLoop();
    private final TakeoverDelay delay = new TakeoverDelay(loop, () -> {});
    private long ringSequence;

    @TempDir
    Path kernels;

    @TempDir
    Path state;

    @Test
    void restartDuringTheSameBootIsNotAwaited() throws Exception {
        FakeKernel kernel = boot();
        join(kernel, state);
        loop.advanceMillis(60_000);

        join(kernel, state);

        assertEquals(Optional.empty(), delay.awaitedNode());
    }

    @Test
    void machineWithACloneOfTheDiskWaitsForTheOriginal() throws Exception {
        join(boot(), state);
        loop.advanceMillis(60_000);

        join(boot(), state);

        assertWaitsForTheOriginal();
    }

    @Test
    void containerWithACopyOfTheDirectoryWaitsForTheOriginal(@TempDir Path copy) throws Exception {
        FakeKernel kernel = boot();
        join(kernel, state);
        loop.advanceMillis(60_000);

        join(kernel, copy);

        assertWaitsForTheOriginal();
    }

    @Test
    void hostThatHidesItsBootIsTakenForACopy() throws Exception {
        FakeKernel withoutBootId = new FakeKernel(kernels);
        join(withoutBootId, state);
        loop.advanceMillis(60_000);

        join(withoutBootId, state);

        assertWaitsForTheOriginal();
    }

    private FakeKernel boot() throws IOException {
        Path root = Files.createTempDirectory(kernels, "boot");
        Path random = Files.createDirectories(root.resolve("proc/sys/kernel/random"));
        Files.writeString(random.resolve("boot_id"), UUID.randomUUID() + "\n");
        return new FakeKernel(root);
    }

    /** Forms a ring in which a new process has the id 3, without a ring that lacks that id in between. */
    private void join(FakeKernel kernel, Path directory) throws ReflectiveOperationException {
        ringSequence += 4;
        QuorumState quorum = new QuorumState(true, true, new RingId(1, ringSequence), List.of(1, 2, 3));
        delay.joined(Set.of(3));
        delay.update(ALL, quorum, new Lease(TIMES, Long.MAX_VALUE / 2, 4), ALL);
        delay.reported(3, kernel.hostId(directory));
    }

    private void assertWaitsForTheOriginal() {
        loop.advanceMillis(TakeoverDelay.millisAfter(TIMES.leaseMillis()) - 1);
        assertEquals(Optional.of(3), delay.awaitedNode());
        loop.advanceMillis(1);
        assertEquals(Optional.empty(), delay.awaitedNode());
    }
}
