package carousel.service.mon.internal;

import carousel.api.internal.os.Watchdogs;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A host with the device /dev/fake, which records the system calls. */
final class FakeWatchdogs implements Watchdogs, Watchdogs.Watchdog {
    final List<FakeKeeper> keepers = new ArrayList<>();
    List<String> keeperCommand = List.of();
    int deviceSeconds;
    String keeperOutput = "ready\n";

    @Nullable
    IOException deviceFailure;

    @Nullable
    IOException keeperFailure;

    private final List<String> done;

    FakeWatchdogs(List<String> done) {
        this.done = done;
    }

    private static void failWith(@Nullable IOException failure) throws IOException {
        if (failure != null) {
            throw failure;
        }
    }

    @Override
    public Watchdog open(Path device, int timeoutSeconds) throws IOException {
        if (!device.equals(Path.of("/dev/fake"))) {
            throw new IOException("No such file or directory");
        }
        failWith(deviceFailure);
        done.add("open " + timeoutSeconds);
        return this;
    }

    @Override
    public int timeoutSeconds() {
        return deviceSeconds;
    }

    @Override
    public void keepAlive() throws IOException {
        failWith(deviceFailure);
        done.add("tickle");
    }

    @Override
    public Keeper share(List<String> command) throws IOException {
        failWith(keeperFailure);
        keeperCommand = command;
        FakeKeeper keeper = new FakeKeeper();
        keepers.add(keeper);
        return keeper;
    }

    @Override
    public void close() {
        done.add("close");
    }

    @Override
    public void restart() {
        done.add("restart");
    }

    @Override
    public void powerOff() {
        done.add("power off");
    }

    final class FakeKeeper implements Keeper {
        private boolean isRunning = true;

        /** Returns an id that no process has. */
        @Override
        public long pid() {
            return 0;
        }

        @Override
        public boolean isRunning() {
            return isRunning;
        }

        @Override
        public String output() {
            return keeperOutput;
        }

        @Override
        public void kill() {
            isRunning = false;
        }
    }
}
