package carousel.console.internal.view;

import carousel.console.internal.support.ConsoleException;
import carousel.console.internal.support.JsonBytes;
import java.io.IOException;
import java.io.OutputStream;
import java.util.Arrays;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/**
 * Streams the latest cluster view to the open browser pages. A view is encoded once for all pages. A slow page skips
 * views and does not delay the others.
 */
public final class ViewFeed {
    public static final int MAX_PAGES = 32;
    private static final int TOO_MANY_REQUESTS = 429;
    private static final long MAX_SILENCE_SECONDS = 5;

    private final Set<BlockingQueue<byte[]>> pages = new HashSet<>();

    /**
     * Writes one line per cluster view while the browser is connected and {@code wanted} is true. Returns if no view
     * arrives in time, so that the page shows the interruption.
     */
    public void stream(OutputStream page, BooleanSupplier wanted, Runnable opened)
            throws IOException, InterruptedException {
        BlockingQueue<byte[]> views = open();
        try {
            opened.run();
            byte[] view;
            while ((view = views.poll(MAX_SILENCE_SECONDS, TimeUnit.SECONDS)) != null
                    && view.length > 0
                    && wanted.getAsBoolean()) {
                page.write(view);
                page.flush();
            }
        } finally {
            synchronized (this) {
                pages.remove(views);
            }
        }
    }

    private synchronized BlockingQueue<byte[]> open() {
        if (pages.size() == MAX_PAGES) {
            throw new ConsoleException(
                    TOO_MANY_REQUESTS,
                    "The limit of " + MAX_PAGES + " open pages on this node is reached. Close one and try again.");
        }
        BlockingQueue<byte[]> views = new ArrayBlockingQueue<>(1);
        pages.add(views);
        return views;
    }

    public synchronized boolean isWatched() {
        return !pages.isEmpty();
    }

    void publish(ClusterView view) {
        byte[] json = JsonBytes.of(view);
        byte[] line = Arrays.copyOf(json, json.length + 1);
        line[json.length] = '\n';
        offerToAll(line);
    }

    public void closeStreams() {
        offerToAll(new byte[0]);
    }

    private synchronized void offerToAll(byte[] line) {
        for (BlockingQueue<byte[]> views : pages) {
            views.clear();
            views.add(line);
        }
    }
}
