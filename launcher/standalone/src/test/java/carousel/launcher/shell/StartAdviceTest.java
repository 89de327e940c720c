package carousel.launcher.shell;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class StartAdviceTest {
    private static final String SERVICE = "start one with systemctl start corosync";
    private static final String BY_HAND = "start one with carousel-node or ./carousel start";

    @Test
    void recommendsTheServiceOnlyIfItStartsThisDistribution(@TempDir Path directory) throws IOException {
        Path unit = directory.resolve("corosync.service");
        assertEquals(SERVICE, RunningNodes.startAdvice("/usr/share/carousel", unit));
        assertEquals(BY_HAND, RunningNodes.startAdvice("/opt/carousel", unit));
        Files.writeString(unit, "[Service]\nExecStart=/opt/carousel/bin/carousel-node -f\n");
        assertEquals(SERVICE, RunningNodes.startAdvice("/opt/carousel", unit));
        assertEquals(BY_HAND, RunningNodes.startAdvice("/home/me/carousel", unit));
    }
}
