package carousel.service.maglev.internal.plane;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.OutputStream;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.TimeUnit;

/** A test web server that responds with its name. The page {@code /N} has N lines, sent at 20 lines per second. */
final class TestPage {
    private static final int PORT = 80;
    private static final long PAUSE_MILLIS = 50;
    private static final int PATIENCE_MILLIS = 10_000;

    private final String name;

    TestPage(String name) {
        this.name = name;
    }

    /** Starts serving on background threads. */
    void start() throws IOException {
        ServerSocket server = new ServerSocket(PORT);
        background(() -> run(server));
    }

    private static void background(Runnable task) {
        Thread thread = new Thread(task, "test-page");
        thread.setDaemon(true);
        thread.start();
    }

    private void run(ServerSocket server) {
        try (server) {
            while (true) {
                Socket client = server.accept();
                background(() -> serve(client));
            }
        } catch (IOException e) {
            System.err.println("The page is served no more: " + e.getMessage());
        }
    }

    private void serve(Socket client) {
        try (client) {
            client.setSoTimeout(PATIENCE_MILLIS);
            BufferedReader request =
                    new BufferedReader(new InputStreamReader(client.getInputStream(), StandardCharsets.US_ASCII));
            String first = request.readLine();
            String digits = first == null ? "" : first.replaceAll("^GET /([0-9]{1,6}) .*|.*", "$1");
            int lines = digits.isEmpty() ? 1 : Integer.parseInt(digits);
            OutputStream answer = client.getOutputStream();
            answer.write("HTTP/1.1 200 OK\r\nConnection: close\r\n\r\n".getBytes(StandardCharsets.US_ASCII));
            for (int line = 0; line < lines; line++) {
                answer.write((name + " " + line + "\n").getBytes(StandardCharsets.UTF_8));
                TimeUnit.MILLISECONDS.sleep(lines == 1 ? 0 : PAUSE_MILLIS);
            }
        } catch (IOException e) {
            System.err.println("A client has gone: " + e.getMessage());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
