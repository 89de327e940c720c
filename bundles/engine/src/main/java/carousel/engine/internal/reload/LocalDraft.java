package carousel.engine.internal.reload;

import carousel.api.config.ClusterConfiguration;
import carousel.api.config.ConfigurationException;
import carousel.api.config.ConfigurationProblem;
import carousel.api.config.ReloadPlan;
import carousel.api.crypto.CryptoSettings;
import carousel.api.internal.ExitStatus;
import carousel.api.internal.config.ConfigurationDraft;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** A configuration that one node reloads alone. It must not change the encryption, which would isolate the node. */
record LocalDraft(ConfigurationDraft file) implements ConfigurationDraft {
    @Override
    public @Nullable CryptoSettings crypto() {
        return file.crypto();
    }

    @Override
    public Optional<ReloadPlan> plan(ClusterConfiguration running) throws ConfigurationException {
        Optional<ReloadPlan> plan = file.plan(running);
        if (plan.isPresent() && plan.get().cryptoChanged()) {
            String text = "The encryption cannot change on one node alone; reload the whole cluster";
            throw new ConfigurationException(
                    ExitStatus.CONFIGURATION,
                    List.of(new ConfigurationProblem(running.file().toString(), 0, text, "")));
        }
        return plan;
    }

    @Override
    public CompletableFuture<Void> lookUpNames() {
        return file.lookUpNames();
    }
}
