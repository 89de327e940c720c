package carousel.shell.internal.cmapctl;

import carousel.api.CorosyncException;
import carousel.api.cmap.Cmap;
import carousel.api.cmap.CmapEvent;
import carousel.api.cmap.CmapListener;
import carousel.api.cmap.CmapTrack;
import carousel.api.cmap.CmapValue;
import carousel.shell.internal.command.Responses;
import carousel.text.Printable;
import carousel.text.command.CommandFailure;
import carousel.text.command.ToolOutput;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/** Prints key changes as they occur, until the command is interrupted. */
final class CmapWatch implements CmapListener {
    /** The queue limit for a slow terminal. Further events are dropped and counted. */
    private static final int MAX_QUEUED_EVENTS = 10_000;

    /** The queue's second limit, because a value can have 16 KiB. */
    private static final int MAX_QUEUED_BYTES = 2 << 20;

    private final Cmap cmap;
    private final CmapctlOptions options;
    private final ToolOutput output;
    private final BlockingQueue<CmapEvent> events = new ArrayBlockingQueue<>(MAX_QUEUED_EVENTS);
    private final AtomicLong dropped = new AtomicLong();
    private final AtomicLong queuedBytes = new AtomicLong();

    CmapWatch(Cmap cmap, CmapctlOptions options, ToolOutput output) {
        this.cmap = cmap;
        this.options = options;
        this.output = output;
    }

    @Override
    public void changed(CmapEvent event) {
        long bytes = sizeBytes(event);
        if (queuedBytes.addAndGet(bytes) > MAX_QUEUED_BYTES || !events.offer(event)) {
            queuedBytes.addAndGet(-bytes);
            dropped.incrementAndGet();
        }
    }

    private static long sizeBytes(CmapEvent event) {
        return sizeBytes(event.newValue()) + sizeBytes(event.oldValue());
    }

    private static long sizeBytes(@Nullable CmapValue value) {
        if (value instanceof CmapValue.StringValue string) {
            return string.text().length();
        }
        return value instanceof CmapValue.BinaryValue binary ? binary.bytes().length : 0;
    }

    void run(String quitHint) throws CommandFailure, InterruptedException {
        List<CmapTrack> tracks = new ArrayList<>();
        try {
            for (String key : options.operands()) {
                tracks.add(track(key));
            }
            if (!options.json()) {
                output.line(quitHint);
            }
            while (true) {
                CmapEvent event = events.take();
                queuedBytes.addAndGet(-sizeBytes(event));
                print(event);
                long lost = dropped.getAndSet(0);
                if (lost > 0) {
                    output.error(lost + " changes were dropped because the terminal is too slow");
                }
            }
        } finally {
            tracks.forEach(CmapTrack::close);
        }
    }

    private CmapTrack track(String key) throws CommandFailure {
        Set<CmapEvent.Kind> all = EnumSet.allOf(CmapEvent.Kind.class);
        try {
            return options.action() == CmapctlOptions.Action.TRACK
                    ? cmap.track(options.map(), key, all, this)
                    : cmap.trackAll(options.map(), key, all, this);
        } catch (CorosyncException e) {
            throw new CommandFailure(
                    "Failed to add track on key " + Printable.of(key) + ". Error " + Responses.errorNameAndLimit(e));
        }
    }

    private void print(CmapEvent event) {
        String label = switch (event.kind()) {
            case ADD -> "create";
            case MODIFY -> "modify";
            case DELETE -> "delete";
        };
        CmapValue value = event.newValue() == null ? event.oldValue() : event.newValue();
        if (value == null) {
            return; // every event has an old or a new value
        }
        output.line(
                options.json()
                        ? CmapJson.event(label, event.key(), value)
                        : label + "> " + CmapText.line(event.key(), value, false, options.showsBytes()));
    }
}
