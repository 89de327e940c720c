package carousel.itests.monitoring;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import carousel.itests.fixture.Await;
import carousel.itests.fixture.NodeProcess;
import carousel.itests.fixture.SingleNodeCluster;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A receiver also learns what has happened before it was ready. */
class NotificationQueueIT {
    @TempDir
    Path directory;

    @Test
    void queueSurvivesChangesOfTheSettingsIncludingAnInvalidOne() throws Exception {
        NodeProcess node = SingleNodeCluster.start("full", directory, "");
        try {
            node.awaitMembers(1);
            Path settings = node.home().resolve("etc/carousel.notify.cfg");
            Files.writeString(settings, "command = " + directory.resolve("absent") + "\n");
            Await.until("the first event waits", () -> node.log().contains("Cannot deliver events to command"));

            Files.writeString(settings, "comand = misspelt\n");
            Await.until("the mistake is logged", () -> node.log().contains("comand"));

            Path received = directory.resolve("received");
            Path program =
                    Files.writeString(directory.resolve("record"), "#!/bin/sh\necho $CAROUSEL_SEQUENCE >> " + received);
            Files.setPosixFilePermissions(program, PosixFilePermissions.fromString("rwx------"));
            Files.writeString(settings, "command = " + program + "\n");
            Await.until(
                    "two events have arrived",
                    () -> Files.readAllLines(received).size() >= 2);

            assertEquals(List.of("1", "2"), Files.readAllLines(received).subList(0, 2));
            assertFalse(node.log().contains("Dropped"), node::log);
        } finally {
            node.close();
        }
    }

    @Test
    void receiverGetsTheSingletonThatTheNodeAlreadyHas() throws Exception {
        NodeProcess node = SingleNodeCluster.start(
                "full", directory, "sam {\napplication {\nname: db\ncommand: sleep 600\nsingleton: yes\n}\n}\n");
        try {
            Await.until("the singleton runs", () -> node.log().contains("Singleton db runs on one"));

            Path received = Files.createFile(directory.resolve("received"));
            Path program = Files.writeString(
                    directory.resolve("record"), "#!/bin/sh\necho $CAROUSEL_EVENT $CAROUSEL_STATE >> " + received);
            Files.setPosixFilePermissions(program, PosixFilePermissions.fromString("rwx------"));
            Files.writeString(
                    node.home().resolve("etc/carousel.notify.cfg"),
                    "command = " + program + "\ncommand.events = singleton\n");

            Await.untilAsserted(
                    "the command has the event",
                    () -> assertEquals(List.of("singleton gained"), Files.readAllLines(received)));
        } finally {
            node.close();
        }
    }
}
