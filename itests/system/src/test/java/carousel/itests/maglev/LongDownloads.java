package carousel.itests.maglev;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.Writer;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;

/** Downloads from the virtual address of a {@link MaglevLab} that continue until they are closed. */
final class LongDownloads implements AutoCloseable {
    /** Starts the downloads. For each input line, it waits until all have progressed and counts them by backend. */
    private static final String PROGRAM = """
            import collections, selectors, socket, sys, time

            places = selectors.DefaultSelector()
            places.register(sys.stdin, selectors.EVENT_READ)
            begin, size, broken, asked, deadline = {}, {}, [], None, 0
            for _ in range(int(sys.argv[1])):
                client = socket.create_connection(("192.0.2.10", 80), 40)
                client.sendall(b"GET /999999 HTTP/1.0\\r\\n\\r\\n")
                places.register(client, selectors.EVENT_READ)
                begin[client], size[client] = b"", 0

            def name(client):
                return begin[client].partition(b"\\r\\n\\r\\n")[2].partition(b" ")[0].decode()

            while True:
                for place, _ in places.select(1):
                    client = place.fileobj
                    if client is sys.stdin:
                        if not sys.stdin.readline():
                            sys.exit()
                        asked, deadline = dict(size), time.monotonic() + 40
                        continue
                    try:
                        data = client.recv(65536)
                        problem = "it ended"
                    except OSError as e:
                        data, problem = b"", str(e)
                    if data:
                        size[client] += len(data)
                        begin[client] = (begin[client] + data)[:100]
                    else:
                        places.unregister(client)
                        del size[client]
                        broken.append(problem)
                if asked is not None:
                    still = sum(1 for client in size if size[client] == asked[client] or not name(client))
                    if still == 0 or time.monotonic() > deadline:
                        counts = collections.Counter(map(name, size))
                        print(" ".join("%s=%d" % pair for pair in counts.items()), "still=%d" % still, broken, flush=True)
                        asked = None
            """;

    private final int count;
    private final Process process;
    private final Writer questions;
    private final BufferedReader responses;

    /** Starts this many downloads. */
    LongDownloads(int count) throws IOException {
        this.count = count;
        process = new ProcessBuilder(MaglevLab.command("client", "python3", "-c", PROGRAM, Integer.toString(count)))
                .redirectErrorStream(true)
                .start();
        questions = process.outputWriter(StandardCharsets.UTF_8);
        responses = process.inputReader(StandardCharsets.UTF_8);
    }

    /** Waits until each download has progressed, and counts them by backend. */
    Map<String, Integer> awaitProgress(String when) throws IOException {
        questions.write("\n");
        questions.flush();
        String response = String.valueOf(responses.readLine());
        Map<String, Integer> counts = new TreeMap<>();
        Pattern.compile("(\\w+)=(\\d+)")
                .matcher(response)
                .results()
                .forEach(found -> counts.put(found.group(1), Integer.parseInt(found.group(2))));
        assertEquals(0, counts.remove("still"), when + ": " + response);
        return counts;
    }

    /** Waits until each download has progressed. Fails if any has ended. */
    void assertAllContinue(String when) throws IOException {
        Map<String, Integer> counts = awaitProgress(when);
        assertEquals(count, counts.values().stream().mapToInt(Integer::intValue).sum(), when + ": " + counts);
    }

    @Override
    public void close() {
        process.destroy();
    }
}
