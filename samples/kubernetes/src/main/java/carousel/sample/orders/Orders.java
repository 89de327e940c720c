package carousel.sample.orders;

import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.scheduling.annotation.EnableScheduling;

/** Starts the application. The starter provides the node, and Actuator the readiness probe. */
@SpringBootApplication(proxyBeanMethods = false)
@EnableScheduling
public class Orders {
    public static void main(String[] arguments) {
        SpringApplication.run(Orders.class, arguments);
    }
}
