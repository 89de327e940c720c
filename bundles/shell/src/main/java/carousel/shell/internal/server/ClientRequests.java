package carousel.shell.internal.server;

import carousel.text.ShellFrame;
import carousel.text.command.Caller;
import java.util.Optional;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;

/** Carries the questions of a command to its client, one at a time. Thread-safe. */
final class ClientRequests implements Caller.Client {
    private final FrameWriter writer;
    private final BlockingQueue<ShellFrame> responses = new ArrayBlockingQueue<>(1);

    ClientRequests(FrameWriter writer) {
        this.writer = writer;
    }

    /** Waits as long as the user takes. A client that disconnects interrupts its command, and thereby this method. */
    @Override
    public synchronized Optional<byte[]> request(char type, byte[] payload) {
        responses.clear(); // The response to an interrupted command must not confirm this one.
        try {
            writer.send(type, payload, 0, payload.length);
            ShellFrame response = responses.take();
            byte[] content = new byte[response.payload().remaining()];
            response.payload().get(content);
            return response.type() == ShellFrame.ACCEPT ? Optional.of(content) : Optional.empty();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return Optional.empty();
        }
    }

    /** Passes on a response. A second one to the same question is dropped. */
    void receive(ShellFrame response) {
        responses.offer(response);
    }
}
