package carousel.engine.internal;

import carousel.api.cmap.CmapValue;
import carousel.api.config.ClusterConfiguration;
import carousel.api.config.LoggingConfiguration;
import carousel.api.internal.config.ConfigurationDraft;
import java.net.InetAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Records the failures of a node. */
record TestOwner(List<Throwable> failures) implements NodeEngine.Owner {
    @Override
    public ConfigurationDraft draft(ClusterConfiguration running, String key, @Nullable CmapValue value) {
        throw new AssertionError("no key is set");
    }

    @Override
    public ConfigurationDraft draft(ClusterConfiguration running) {
        throw new AssertionError("nothing is read again");
    }

    @Override
    public CompletableFuture<List<InetAddress>> lookUp(String hostName) {
        throw new AssertionError("the nodelist has no host names");
    }

    @Override
    public Path stateDirectory() {
        throw new AssertionError("nothing is kept");
    }

    @Override
    public void log(LoggingConfiguration settings) {
        throw new AssertionError("the log stays");
    }

    @Override
    public void synchronised() {
        // no test waits for this
    }

    @Override
    public void failed(Throwable cause) {
        failures.add(cause);
    }

    @Override
    public void shutDown() {
        throw new AssertionError("no shutdown was requested");
    }

    @Override
    public void exit(int status) {
        failures.add(new IllegalStateException("exit " + status));
    }
}
