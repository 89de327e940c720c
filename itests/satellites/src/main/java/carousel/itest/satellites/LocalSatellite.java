package carousel.itest.satellites;

import carousel.api.cpg.Cpg;
import carousel.itest.support.SatelliteHost;
import carousel.itest.support.TestSatellite;
import carousel.loop.NettyEventLoop;
import carousel.satellite.internal.AssembledSatellite;
import carousel.satellite.link.LinkSecurity;
import carousel.service.cpg.internal.AssembledCpg;
import java.net.InetSocketAddress;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ForkJoinPool;
import org.jspecify.annotations.Nullable;

/** One of many satellites on one loop. */
final class LocalSatellite implements TestSatellite {
    /** The parts that exist between a start and the next stop. */
    private record Instance(AssembledCpg cpg, AssembledSatellite satellite) {}

    private final SatelliteHost.Place place;
    private final NettyEventLoop loop;
    private final SharedReads reads;
    private volatile LinkSecurity security;

    /** Set on the loop, read by any thread. */
    private volatile @Nullable Instance instance;

    LocalSatellite(SatelliteHost.Place place, NettyEventLoop loop, LinkSecurity security, SharedReads reads) {
        this.place = place;
        this.loop = loop;
        this.security = security;
        this.reads = reads;
    }

    /** Replaces the credentials for the next start. */
    void useCredentials(LinkSecurity credentials) {
        security = credentials;
    }

    InetSocketAddress address() {
        return place.address();
    }

    private void onLoop(Runnable task) {
        if (loop.inEventLoop()) {
            task.run();
        } else {
            CompletableFuture.runAsync(task, loop).join();
        }
    }

    private Instance instance() {
        Instance present = instance;
        if (present == null) {
            throw new IllegalStateException("Satellite " + place.nodeId() + " is not running.");
        }
        return present;
    }

    @Override
    public int id() {
        return place.nodeId();
    }

    @Override
    public int parent() {
        Instance present = instance;
        return present == null ? 0 : present.satellite().parentId();
    }

    @Override
    public boolean isRunning() {
        return instance != null;
    }

    @Override
    public Cpg cpg() {
        return instance().cpg();
    }

    @Override
    public void start() {
        onLoop(() -> {
            if (instance != null) {
                throw new IllegalStateException("Satellite " + place.nodeId() + " is already running.");
            }
            AssembledCpg cpg = new AssembledCpg(ForkJoinPool.commonPool());
            AssembledSatellite satellite = new AssembledSatellite(place.cluster(), place.nodeId(), loop, cpg.service());
            satellite.start();
            satellite.listen(loop, place.address(), security, reads);
            instance = new Instance(cpg, satellite);
        });
    }

    @Override
    public void stop() {
        onLoop(() -> {
            instance().satellite().stop();
            instance().cpg().stop();
            instance = null;
        });
    }

    @Override
    public void kill() {
        onLoop(() -> {
            instance().satellite().kill();
            instance().cpg().service().detach();
            instance().cpg().stop();
            instance = null;
        });
    }
}
