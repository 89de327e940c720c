package carousel.spring;

import carousel.embedded.ClusterNode;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.context.annotation.Bean;
import org.springframework.integration.support.locks.LockRegistry;

/** Defines a {@link CarouselLockRegistry} if the application has Spring Integration, and no registry of its own. */
@AutoConfiguration(after = CarouselAutoConfiguration.class)
@ConditionalOnProperty(name = "carousel.enabled", havingValue = "true", matchIfMissing = true)
@ConditionalOnClass(LockRegistry.class)
@ConditionalOnBean(ClusterNode.class)
public final class LockRegistryAutoConfiguration {
    @Bean
    @ConditionalOnMissingBean(LockRegistry.class)
    CarouselLockRegistry carouselLockRegistry(ClusterNode node) {
        return new CarouselLockRegistry(node.coordinator());
    }
}
