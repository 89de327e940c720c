package carousel.sample.boot;

import static java.nio.charset.StandardCharsets.UTF_8;

import carousel.api.cpg.CpgSession;
import carousel.api.cpg.GroupChange;
import carousel.api.cpg.GroupListener;
import carousel.api.cpg.GroupMember;
import carousel.embedded.ClusterNode;
import carousel.spring.CarouselProperties;
import java.nio.ByteBuffer;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.context.annotation.Bean;

/** Greets the group once all members have joined, logs the messages it receives, and sends a goodbye on shutdown. */
@SpringBootApplication
public class Greeter {
    private static final Logger LOG = LoggerFactory.getLogger(Greeter.class);

    public static void main(String[] arguments) {
        SpringApplication.run(Greeter.class, arguments);
    }

    /** The starter provides the node, and closes it after the beans that depend on it. */
    @Bean
    CpgSession hall(ClusterNode node, CarouselProperties properties) {
        CompletableFuture<Void> allJoined = new CompletableFuture<>();
        CpgSession hall = node.cpg().join("hall", new GroupListener() {
            @Override
            public void delivered(GroupMember sender, ByteBuffer message) {
                LOG.info("{}", UTF_8.decode(message));
            }

            @Override
            public void membershipChanged(GroupChange change) {
                if (change.members().size() == properties.members().size()) {
                    allJoined.complete(null);
                }
            }
        });
        ByteBuffer greeting = UTF_8.encode("hello from " + node.name());
        allJoined.thenRun(() -> hall.multicast(greeting));
        return hall;
    }

    @Bean
    DisposableBean farewell(CpgSession hall) {
        return () -> {
            hall.multicast(UTF_8.encode("goodbye")).get(20, TimeUnit.SECONDS);
            LOG.info("Sent the goodbye message.");
        };
    }
}
