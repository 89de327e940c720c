package carousel.api.internal;

import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import org.osgi.annotation.versioning.ProviderType;

/** Predicts whether the links still work without some transport, crypto or compression providers. Thread-safe. */
@ProviderType
public interface ProviderLosses {
    /**
     * Returns what the node needs to reach its peers, and would lose without the providers of these bundles.
     *
     * @return phrases such as "its last link to node 2"; empty if other providers or links can take over
     */
    CompletionStage<List<String>> lossesWithout(Set<Long> bundleIds);
}
