package carousel.config.internal.installation;

import carousel.api.compression.CompressionProvider;
import carousel.api.config.ClusterConfiguration;
import carousel.api.crypto.CryptoProvider;
import carousel.api.internal.knet.DirectLinksFactory;
import carousel.api.service.ClusterService;
import carousel.config.internal.check.OfferedModels;
import carousel.config.internal.check.SatelliteFile;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/** Finds the features that a corosync.conf uses but no bundle of the installation provides. */
public final class MissingBundles {
    /** A corosync.conf section, the service that reads it, and whether the satellite bundle reads it instead. */
    private record Reader(String section, String service, boolean isReadBySatellite) {
        String bundle() {
            return "carousel.service." + service;
        }
    }

    private static final List<Reader> READERS = List.of(
            new Reader("maglev", "maglev", false),
            new Reader("nozzle", "nozzle", false),
            new Reader("quorum", "quorum", true),
            new Reader("resources", "mon", false),
            new Reader("sam", "sam", false),
            new Reader("satellites", "satellite", true));

    private final NodeInstallation installation;
    private final ClusterConfiguration configuration;

    public MissingBundles(NodeInstallation installation, ClusterConfiguration configuration) {
        this.installation = installation;
        this.configuration = configuration;
    }

    /** Returns whether the node would be a member of a ring with knet links. */
    public boolean usesKnet() {
        return !installation.has(SatelliteFile.BUNDLE) && transport().equals("knet");
    }

    private String transport() {
        return configuration.keys().getOrDefault("totem.transport", "knet");
    }

    /** Returns the reasons for which a node would not start. */
    public List<String> errors() {
        if (usesKnet()) {
            return new OfferedModels(cryptoModels(), installation.offers(CompressionProvider.NAMESPACE, "model"))
                    .missing(configuration);
        }
        boolean isOffered = transport().equals("knet")
                || installation.offers("osgi.service", "objectClass").contains(DirectLinksFactory.class.getName());
        return isOffered
                ? List.of()
                : List.of("totem.transport is " + transport() + ", which no bundle of this node offers");
    }

    private Set<String> cryptoModels() {
        return installation.offers(CryptoProvider.NAMESPACE, "model");
    }

    /**
     * Returns a warning for each configured feature that a node would start without.
     *
     * @param transports the names of the link transports that are offered
     */
    public List<String> warnings(Set<String> transports) {
        List<String> warnings = new ArrayList<>();
        for (Reader reader : READERS) {
            if (hasSection(reader.section) && !isPresent(reader)) {
                warnings.add("the section " + reader.section + " has no effect: this node lacks the bundle "
                        + reader.bundle() + "; deploy it, or use the full distribution");
            }
        }
        if (usesKnet()) {
            configuration.interfaces().forEach((number, link) -> {
                if (!transports.contains(link.transport())) {
                    warnings.add("link " + number + " stays down: no bundle of this node offers its knet_transport '"
                            + link.transport() + "'");
                }
            });
            String model = configuration.keys().get("totem.crypto_model");
            Set<String> models = cryptoModels();
            if (model != null
                    && configuration.knet().crypto() != null
                    && !models.isEmpty()
                    && !models.contains(model)) {
                warnings.add("no bundle of this node offers the crypto_model '" + model + "'; the node uses "
                        + String.join(" or ", models) + " instead, which is compatible on the wire");
            }
        }
        return warnings;
    }

    private boolean hasSection(String section) {
        return configuration.keys().keySet().stream().anyMatch(key -> key.startsWith(section + "."));
    }

    private boolean isPresent(Reader reader) {
        return installation.has(reader.bundle())
                || installation.offers(ClusterService.NAMESPACE, "name").contains(reader.service)
                || (reader.isReadBySatellite && installation.has(SatelliteFile.BUNDLE));
    }
}
