package carousel.spring;

import carousel.embedded.Carousel;
import carousel.embedded.NodeBuilder;
import java.nio.file.Path;
import java.util.Base64;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.springframework.util.StringUtils;

/** Translates the properties into a builder. Every error names the property at fault. */
final class NodeBuilders {
    private NodeBuilders() {}

    /**
     * Creates a builder with the given properties.
     *
     * @param isCustomized whether a {@link NodeBuilderCustomizer} may still add the members
     */
    static NodeBuilder create(CarouselProperties properties, @Nullable String applicationName, boolean isCustomized) {
        String name = StringUtils.hasText(properties.clusterName()) ? properties.clusterName() : applicationName;
        if (name == null || name.isBlank()) {
            throw new IllegalStateException(
                    "The cluster has no name. Set carousel.cluster-name or spring.application.name.");
        }
        // Spring closes the node after the beans that use it. A shutdown hook would close it while they still run.
        NodeBuilder builder = Carousel.cluster(name)
                .closeAtExit(false)
                .transport(properties.transport())
                .awaitMajority(properties.awaitMajority())
                .autoContinueAfterLoss(properties.autoContinueAfterLoss());
        if (properties.inMemory()) {
            builder.inMemory();
        }
        if (properties.unencrypted()) {
            builder.unencrypted();
        }
        addMembers(builder, properties, isCustomized);
        addSecret(builder, properties);
        apply("local-address", properties.localAddress(), builder::localAddress);
        apply("port", properties.port(), builder::port);
        // A profile cannot remove a property, so an empty value does that.
        if (StringUtils.hasText(properties.dataDirectory())) {
            apply("data-directory", properties.dataDirectory(), directory -> builder.dataDirectory(path(directory)));
        }
        apply("failure-timeout", properties.failureTimeout(), builder::failureTimeout);
        apply("operation-timeout", properties.operationTimeout(), builder::operationTimeout);
        apply("revocation-timeout", properties.revocationTimeout(), builder::revocationTimeout);
        apply("start-timeout", properties.startTimeout(), builder::timeout);
        apply("max-state-size", properties.maxStateSize(), size -> builder.maxStateBytes(size.toBytes()));
        if (!properties.voters().isEmpty()) {
            apply(
                    "voters",
                    properties.voters(),
                    ids -> builder.voters(
                            ids.stream().mapToInt(Integer::intValue).toArray()));
        }
        properties.settings().forEach((key, value) -> {
            if (key.equals("totem.key")) {
                throw new IllegalStateException(
                        "carousel.settings must not contain totem.key. Use carousel.shared-secret instead.");
            }
            apply("settings[" + key + "]", value, text -> builder.set(key, text));
        });
        return builder;
    }

    private static void addMembers(NodeBuilder builder, CarouselProperties properties, boolean isCustomized) {
        // Spring binds an empty section too.
        CarouselProperties.Discovery discovery = Optional.ofNullable(properties.discovery())
                .filter(section -> section.service() != null || section.initialSize() != null)
                .orElse(null);
        int sources = (properties.members().isEmpty() ? 0 : 1)
                + (properties.nodes().isEmpty() ? 0 : 1)
                + (discovery == null ? 0 : 1);
        // There is no default: instances that each formed a cluster of their own would all get the same lock.
        if (sources > 1 || (sources == 0 && !isCustomized)) {
            throw new IllegalStateException("Set exactly one of carousel.members, carousel.nodes and"
                    + " carousel.discovery, or set carousel.enabled=false to run without a node.");
        }
        if (!properties.members().isEmpty()) {
            apply("members", properties.members(), addresses -> builder.members(addresses.toArray(String[]::new)));
        }
        properties
                .nodes()
                .forEach((id, links) ->
                        apply("nodes." + id, links, addresses -> builder.member(id, addresses.toArray(String[]::new))));
        if (discovery != null) {
            String service = discovery.service();
            Integer initialSize = discovery.initialSize();
            if (service == null || initialSize == null) {
                throw new IllegalStateException(
                        "Set both carousel.discovery.service and carousel.discovery.initial-size.");
            }
            apply("discovery", discovery, _ -> builder.discover(service, initialSize));
        }
    }

    /** An empty secret is an error too, because an unset environment variable must not turn encryption off. */
    private static void addSecret(NodeBuilder builder, CarouselProperties properties) {
        String secret = properties.sharedSecret();
        if (secret == null) {
            apply("shared-secret-file", properties.sharedSecretFile(), file -> builder.sharedSecret(path(file)));
            return;
        }
        if (properties.sharedSecretFile() != null) {
            throw new IllegalStateException("Set only one of carousel.shared-secret and carousel.shared-secret-file.");
        }
        apply("shared-secret", decode(secret), builder::sharedSecret);
    }

    @SuppressWarnings("UnusedException") // The decoder's message quotes a character of the secret.
    private static byte[] decode(String secret) {
        try {
            return Base64.getDecoder().decode(secret.replaceAll("\\s", ""));
        } catch (IllegalArgumentException e) {
            throw new IllegalStateException(
                    "carousel.shared-secret is not in Base64. Create one with: openssl rand -base64 128");
        }
    }

    private static Path path(String name) {
        if (name.isBlank()) {
            throw new IllegalArgumentException("The path is empty.");
        }
        if (name.contains("${")) { // Spring leaves a placeholder as it is if its variable is not set.
            throw new IllegalArgumentException("The path " + name + " refers to a variable that is not set.");
        }
        return Path.of(name);
    }

    private static <T> void apply(String property, @Nullable T value, Consumer<T> setter) {
        if (value == null) {
            return;
        }
        try {
            setter.accept(value);
        } catch (IllegalArgumentException e) {
            throw new IllegalStateException("carousel." + property + " is invalid. " + e.getMessage(), e);
        }
    }
}
