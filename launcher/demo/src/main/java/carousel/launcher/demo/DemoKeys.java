package carousel.launcher.demo;

import java.io.IOException;
import java.io.Reader;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Reads keystrokes from a terminal or a pipe. The demo keeps running when a pipe has no more input, but stops when its
 * terminal closes.
 */
final class DemoKeys {
    static final String HELP = "k kill a node  c cut a link  p isolate a node  h heal all  q quit";

    /** The character that Ctrl-C produces, because {@link DemoTerminal} disables the signal. */
    private static final char INTERRUPT = 3;

    private final BlockingQueue<Character> keys = new LinkedBlockingQueue<>();
    private final Runnable interrupted;

    /**
     * Starts reading on a background thread.
     *
     * @param isTerminal whether the end of input means that the terminal has closed. No signal reports this if the
     *     parent process ignores SIGHUP
     * @param interrupted called once, on Ctrl-C or when the terminal closes; no keys follow
     */
    DemoKeys(Reader input, boolean isTerminal, Runnable interrupted) {
        this.interrupted = interrupted;
        Thread thread = new Thread(() -> read(input, isTerminal), "demo-keys");
        thread.setDaemon(true);
        thread.start();
    }

    private void read(Reader input, boolean isTerminal) {
        try {
            for (int key = input.read(); key >= 0; key = input.read()) {
                if (key == INTERRUPT) {
                    interrupted.run();
                    return;
                }
                if (!Character.isWhitespace(key) && !Character.isISOControl(key)) {
                    keys.add((char) key);
                }
            }
        } catch (IOException e) {
            // A closed terminal causes either an error or the end of input. Treat both alike.
        }
        if (isTerminal) {
            interrupted.run();
        }
    }

    /** Returns the next key, or null on timeout. */
    @Nullable
    Character next(long timeoutMillis) throws InterruptedException {
        return keys.poll(timeoutMillis, TimeUnit.MILLISECONDS);
    }
}
