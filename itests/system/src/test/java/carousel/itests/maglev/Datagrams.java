package carousel.itests.maglev;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.Writer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Sends forty UDP flows through the virtual address of a {@link MaglevLab} and counts the replies, until closed. */
final class Datagrams implements AutoCloseable {
    private static final String ECHO = """
            import socket

            server = socket.socket(socket.AF_INET, socket.SOCK_DGRAM)
            server.bind(("192.0.2.10", 7))
            print("echo is ready", flush=True)
            while True:
                server.sendto(*server.recvfrom(2048))
            """;

    /**
     * Sends a few hundred datagrams per second in small bursts. For each input line, it waits for those in flight and
     * prints how many of the latest (at least 500) were lost.
     */
    private static final String PROGRAM = """
            import select, socket, sys, time

            clients = []
            for _ in range(40):
                client = socket.socket(socket.AF_INET, socket.SOCK_DGRAM)
                client.connect(("192.0.2.10", 7))
                clients.append(client)
            sent = answered = flow = 0
            deadline = None
            while True:
                if (deadline is None or sent < 500) and sent - answered < 32:
                    flow = (flow + 1) % len(clients)
                    clients[flow].send(b"round")
                    sent += 1
                time.sleep(0.001)
                for place in select.select([sys.stdin] + clients, [], [], 0)[0]:
                    if place is not sys.stdin:
                        place.recv(2048)
                        answered += 1
                    elif sys.stdin.readline():
                        deadline = time.monotonic() + 30
                    else:
                        sys.exit()
                if deadline is not None and (sent == answered >= 500 or time.monotonic() > deadline):
                    print("sent", sent, "lost", sent - answered, flush=True)
                    sent = answered = 0
                    deadline = None
            """;

    private final List<Process> processes = new ArrayList<>();
    private final Writer questions;
    private final BufferedReader responses;

    /** Starts the traffic. The backends' output is written to the directory. */
    Datagrams(Path directory) throws IOException, InterruptedException {
        for (int number = 1; number <= 3; number++) {
            processes.add(MaglevLab.await(
                    "echo is ready",
                    MaglevLab.command("b" + number, "python3", "-c", ECHO),
                    directory.resolve("echo" + number + ".log")));
        }
        Process client = new ProcessBuilder(MaglevLab.command("client", "python3", "-c", PROGRAM))
                .redirectErrorStream(true)
                .start();
        processes.add(client);
        questions = client.outputWriter(StandardCharsets.UTF_8);
        responses = client.inputReader(StandardCharsets.UTF_8);
    }

    /** Checks the datagrams since the previous call. */
    void assertNoneIsLost(String when) throws IOException {
        questions.write("\n");
        questions.flush();
        String response = String.valueOf(responses.readLine());
        assertTrue(response.matches("sent [0-9]{3,} lost 0"), when + ": " + response);
    }

    @Override
    public void close() {
        processes.forEach(Process::destroy);
    }
}
