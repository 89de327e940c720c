package carousel.spring;

import carousel.blocks.internal.host.HostedCoordinator;
import carousel.embedded.ClusterNode;
import carousel.embedded.NodeBuilder;
import carousel.shedlock.CarouselLockProvider;
import io.micrometer.core.instrument.binder.MeterBinder;
import java.util.List;
import java.util.Locale;
import net.javacrumbs.shedlock.core.LockProvider;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.LazyInitializationExcludeFilter;
import org.springframework.boot.actuate.endpoint.SanitizingFunction;
import org.springframework.boot.actuate.endpoint.web.annotation.WebEndpoint;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.boot.availability.ApplicationAvailability;
import org.springframework.boot.availability.AvailabilityChangeEvent;
import org.springframework.boot.availability.LivenessState;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.core.env.Environment;

/** Starts a {@link ClusterNode}, and connects it to Actuator, Micrometer and ShedLock if the application has them. */
@AutoConfiguration
@ConditionalOnProperty(name = "carousel.enabled", havingValue = "true", matchIfMissing = true)
@EnableConfigurationProperties(CarouselProperties.class)
@Import({Boot3Health.class, Boot4Health.class})
public final class CarouselAutoConfiguration {
    @Bean(destroyMethod = "close")
    @ConditionalOnMissingBean
    ClusterNode carouselNode(
            CarouselProperties properties, Environment environment, ObjectProvider<NodeBuilderCustomizer> customizers) {
        UnknownProperties.check(environment);
        List<NodeBuilderCustomizer> ordered = customizers.orderedStream().toList();
        NodeBuilder builder =
                NodeBuilders.create(properties, environment.getProperty("spring.application.name"), !ordered.isEmpty());
        ordered.forEach(customizer -> customizer.customize(builder));
        return builder.start();
    }

    @Bean
    ShutdownOrder carouselShutdownOrder(ConfigurableListableBeanFactory beans) {
        return new ShutdownOrder(beans);
    }

    /** The task repeats, because Spring Boot overwrites the state when the application has started. */
    @Bean
    SmartInitializingSingleton carouselLiveness(
            ObjectProvider<ClusterNode> nodes,
            ObjectProvider<ApplicationAvailability> availability,
            ApplicationContext context) {
        return () -> availability.ifAvailable(current -> {
            Runnable report = () -> {
                if (current.getLivenessState() != LivenessState.BROKEN) {
                    AvailabilityChangeEvent.publish(context, LivenessState.BROKEN);
                }
            };
            nodes.forEach(
                    node -> HostedCoordinator.of(node.coordinator()).watchdog().whileFailed(report));
        });
    }

    /** The other members need this node's vote even if no bean uses it, so it is exempt from lazy initialisation. */
    @Bean
    static LazyInitializationExcludeFilter carouselStartsEagerly() {
        return LazyInitializationExcludeFilter.forBeanTypes(ClusterNode.class);
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(MeterBinder.class)
    static final class Metrics {
        @Bean
        MeterBinder carouselMetrics(ClusterNode node) {
            return new NodeMetrics(node);
        }
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass({LockProvider.class, CarouselLockProvider.class})
    static final class ShedLock {
        @Bean
        @ConditionalOnMissingBean(LockProvider.class)
        CarouselLockProvider carouselLockProvider(ClusterNode node) {
            return new CarouselLockProvider(node.coordinator());
        }
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(WebEndpoint.class)
    @EnableConfigurationProperties(EndpointProperties.class)
    static final class Operations {
        @Bean
        CarouselEndpoint carouselEndpoint(ClusterNode node, EndpointProperties properties) {
            return new CarouselEndpoint(node.coordinator().administration(), properties);
        }
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(SanitizingFunction.class)
    static final class Secrets {
        /** Hides the secret from the env and configprops endpoints, even if they are set to show values. */
        @Bean
        SanitizingFunction carouselSecretSanitizer() {
            return data -> {
                String key = data.getKey().toLowerCase(Locale.ROOT).replaceAll("[^a-z]", "");
                return key.equals("carouselsharedsecret") ? data.withSanitizedValue() : data;
            };
        }
    }
}
