package carousel.shell.internal.view;

import carousel.shell.internal.view.WatchText.Snapshot;
import carousel.text.Colour;
import carousel.text.command.CommandFailure;
import carousel.text.command.ToolOutput;
import java.time.Instant;
import java.time.ZoneId;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Displays a node's status repeatedly. On a terminal it redraws one page at each interval and on each change. Otherwise
 * it prints one page, or one line of JSON, per interval.
 */
final class StatusWatch {
    /** How often the node is polled for changes that need an immediate redraw. */
    private static final long POLL_INTERVAL_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

    private static final String CLEAR = "\u001b[2J";
    private static final String HOME = "\u001b[H";
    private static final String REST_OF_LINE = "\u001b[K";
    private static final String REST_OF_SCREEN = "\u001b[J";

    interface Source {
        /** Returns the current state of the node and its quorum. */
        Snapshot take() throws CommandFailure, InterruptedException;
    }

    interface Clock {
        /** Returns a monotonic time for measuring durations. */
        long nanos();

        /** Returns the wall-clock time for display. */
        Instant now();

        void await(long nanos) throws InterruptedException;

        Clock SYSTEM = new Clock() {
            @Override
            public long nanos() {
                return System.nanoTime();
            }

            @Override
            public Instant now() {
                return Instant.now();
            }

            @Override
            public void await(long nanos) throws InterruptedException {
                TimeUnit.NANOSECONDS.sleep(nanos);
            }
        };
    }

    private final Source source;
    private final Clock clock;
    private final WatchOptions options;
    private final Screen screen;
    private final ZoneId zone;
    private final ToolOutput output;

    StatusWatch(Source source, Clock clock, WatchOptions options, Screen screen, ZoneId zone, ToolOutput output) {
        this.source = source;
        this.clock = clock;
        this.options = options;
        this.screen = options.json() ? Screen.NONE : screen;
        this.zone = zone;
        this.output = output;
    }

    void run() throws CommandFailure, InterruptedException {
        Snapshot before = null;
        Snapshot now = source.take();
        if (screen.isTerminal()) {
            output.text(CLEAR);
        }
        for (long shown = 1; ; shown++) {
            show(now, before);
            if (shown >= options.count()) {
                return;
            }
            Snapshot next = screen.isTerminal() ? awaitAndPoll(now, before) : await(now);
            before = now;
            now = next;
        }
    }

    private Snapshot await(Snapshot now) throws CommandFailure, InterruptedException {
        awaitUntil(now.nanos() + options.interval().toNanos());
        return source.take();
    }

    /** Waits for the end of the interval, polling meanwhile and redrawing immediately on a change. */
    private Snapshot awaitAndPoll(Snapshot now, @Nullable Snapshot before) throws CommandFailure, InterruptedException {
        long end = now.nanos() + options.interval().toNanos();
        List<Object> shown = now.significantState();
        while (true) {
            awaitUntil(Math.min(end, clock.nanos() + POLL_INTERVAL_NANOS));
            Snapshot polled = source.take();
            if (polled.nanos() - end >= 0) {
                return polled;
            }
            if (!polled.significantState().equals(shown)) {
                shown = polled.significantState();
                show(polled, before);
            }
        }
    }

    private void awaitUntil(long nanos) throws InterruptedException {
        for (long rest = nanos - clock.nanos(); rest > 0; rest = nanos - clock.nanos()) {
            clock.await(rest);
        }
        if (Thread.interrupted()) {
            throw new InterruptedException();
        }
    }

    private void show(Snapshot now, @Nullable Snapshot before) throws CommandFailure {
        if (options.json()) {
            output.line(WatchText.json(now));
        } else if (screen.isTerminal()) {
            draw(WatchText.page(now, before, zone, screen.colours()));
        } else {
            WatchText.page(now, before, zone, false).forEach(output::line);
            output.line("");
        }
        if (output.out().checkError()) {
            throw new CommandFailure(""); // the output pipe was closed
        }
    }

    private void draw(List<String> page) {
        StringBuilder text = new StringBuilder(HOME);
        page.stream()
                .limit(screen.rows() - 2L)
                .forEach(line -> text.append(Colour.truncate(line, screen.columns()))
                        .append(REST_OF_LINE)
                        .append('\n'));
        text.append(Colour.truncate("Press any key to exit.", screen.columns()))
                .append(REST_OF_LINE)
                .append('\n')
                .append(REST_OF_SCREEN);
        output.text(text.toString());
    }
}
