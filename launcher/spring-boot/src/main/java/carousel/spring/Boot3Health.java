package carousel.spring;

import carousel.embedded.ClusterNode;
import org.springframework.boot.actuate.health.Health;
import org.springframework.boot.actuate.health.HealthIndicator;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnExpression;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

/** Reports the node's health to Spring Boot 3. */
@Configuration(proxyBeanMethods = false)
@ConditionalOnClass(HealthIndicator.class)
@ConditionalOnExpression(NodeHealth.ENABLED)
final class Boot3Health {
    @Bean
    @ConditionalOnMissingBean(name = "carouselHealthIndicator")
    HealthIndicator carouselHealthIndicator(ClusterNode node) {
        return () -> {
            NodeHealth health = NodeHealth.of(node);
            return (health.isUp() ? Health.up() : Health.down())
                    .withDetails(health.details())
                    .build();
        };
    }
}
