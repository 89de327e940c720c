package carousel.api;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertSame;

import carousel.api.config.ClusterConfiguration;
import carousel.api.ipc.IpcSession.Progress;
import carousel.api.node.ExitStatus;
import carousel.api.node.Node;
import carousel.api.node.NodeStatus;
import carousel.api.os.Watchdogs.Watchdog;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Test;

/** Checks that code which calls or implements the names of release 0.2.0 works together with the current names. */
@SuppressWarnings("deprecation")
class DeprecatedNamesTest {
    private abstract static class CountingWatchdog implements Watchdog {
        int keepalives;

        @Override
        public int timeoutSeconds() {
            return 0;
        }

        @Override
        public void close() {}
    }

    @Test
    void progressKeepsItsConstantsUnderBothNames() {
        assertSame(Progress.ANSWER_FOLLOWS, Progress.RESPONSE_PENDING);
        assertSame(Progress.NO_ROOM, Progress.NO_CAPACITY);
        assertEquals("[DONE, ANSWER_FOLLOWS, NO_ROOM]", Arrays.toString(Progress.values()));
    }

    @Test
    void exitStatusKeepsItsNumber() {
        assertEquals(List.of(18, 18), List.of(ExitStatus.RUNNING_ALREADY, ExitStatus.ALREADY_RUNNING));
    }

    @Test
    void keepAliveReachesOldWatchdogImplementation() throws IOException {
        CountingWatchdog watchdog = new CountingWatchdog() {
            @Override
            public void tickle() {
                keepalives++;
            }
        };
        watchdog.keepAlive();
        assertEquals(1, watchdog.keepalives);
    }

    @Test
    void tickleReachesNewWatchdogImplementation() throws IOException {
        CountingWatchdog watchdog = new CountingWatchdog() {
            @Override
            public void keepAlive() {
                keepalives++;
            }
        };
        watchdog.tickle();
        assertEquals(1, watchdog.keepalives);
    }

    @Test
    void delayStartUntilReachesOldNodeImplementation() {
        List<CompletionStage<?>> prerequisites = new ArrayList<>();
        Node node = new Node() {
            @Override
            public CompletableFuture<NodeStatus> status() {
                return new CompletableFuture<>();
            }

            @Override
            public CompletableFuture<ClusterConfiguration> configuration() {
                return new CompletableFuture<>();
            }

            @Override
            public void startsWith(CompletionStage<?> prerequisite) {
                prerequisites.add(prerequisite);
            }
        };
        CompletableFuture<Void> sockets = new CompletableFuture<>();
        node.delayStartUntil(sockets);
        assertEquals(List.of(sockets), prerequisites);
    }
}
