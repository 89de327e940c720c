package carousel.config.internal.check;

import carousel.api.config.ClusterConfiguration;
import carousel.api.crypto.CryptoSettings;
import carousel.api.knet.CompressionSettings;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.TreeSet;

/**
 * The crypto and compression models that a node's bundles offer. A node that lacks the configured model cannot read the
 * other nodes' packets, and disturbs their ring when it tries to join.
 */
public record OfferedModels(Collection<String> crypto, Collection<String> compression) {
    /**
     * Returns a copy that also contains the models that the running node uses. A reload then does not fail just because
     * the provider of such a model is being replaced.
     */
    public OfferedModels withModelsUsedBy(ClusterConfiguration running) {
        List<String> allCrypto = new ArrayList<>(crypto);
        List<String> allCompression = new ArrayList<>(compression);
        CryptoSettings cryptoInUse = running.knet().crypto();
        if (cryptoInUse != null) {
            allCrypto.add(cryptoInUse.model());
        }
        CompressionSettings compressionInUse = running.knet().compression();
        if (compressionInUse != null) {
            allCompression.add(compressionInUse.model());
        }
        return new OfferedModels(allCrypto, allCompression);
    }

    /** Returns a message for each model that the configuration needs and no bundle offers. */
    public List<String> missing(ClusterConfiguration configuration) {
        List<String> messages = new ArrayList<>();
        if (!configuration.keys().getOrDefault("totem.transport", "knet").equals("knet")) {
            return messages;
        }
        CryptoSettings wantedCrypto = configuration.knet().crypto();
        // All crypto models have the same wire format, so any offered model will do.
        if (wantedCrypto != null && crypto.isEmpty()) {
            messages.add("totem.crypto_model is '" + wantedCrypto.model()
                    + "', but no bundle of this node offers a crypto model;"
                    + " deploy a crypto provider, or use the standard distribution");
        }
        CompressionSettings wanted = configuration.knet().compression();
        if (wanted != null && !compression.contains(wanted.model())) {
            messages.add("totem.knet_compression_model is '" + wanted.model()
                    + "', which no bundle of this node offers; deploy its provider, or use "
                    + (compression.isEmpty()
                            ? "the standard distribution"
                            : "one of " + String.join(", ", new TreeSet<>(compression)) + " on all nodes"));
        }
        return messages;
    }
}
