package carousel.shell.internal.server;

import carousel.text.command.Caller;
import carousel.text.command.CommandFailure;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import org.apache.felix.service.command.CommandSession;

/** Gogo commands for the shell server's tests. */
public final class TestCommands {
    static final String[] FUNCTIONS = {
        "say", "complain", "answer", "silent", "fail", "block", "flood", "deaf", "many", "ask"
    };

    final CountDownLatch entered = new CountDownLatch(1);
    final CountDownLatch interrupted = new CountDownLatch(1);
    private volatile boolean released;

    public void say(String text) {
        System.out.println(text);
    }

    public void complain(String text) {
        System.err.println(text);
    }

    public List<String> answer() {
        return List.of("one", "zwei \u00e4");
    }

    public void silent() {}

    public void ask(CommandSession session) {
        System.out.println(new Caller(session::get).confirm("Sure?"));
    }

    public void fail(String how) throws CommandFailure {
        switch (how) {
            case "sentence" -> throw new CommandFailure("This is refused.");
            case "nameless" -> throw new IllegalStateException();
            case "error" -> throw new NoClassDefFoundError("carousel/Gone");
            default -> System.out.println("no failure of this name");
        }
    }

    public void block() throws InterruptedException {
        System.out.println("blocking");
        entered.countDown();
        try {
            new CountDownLatch(1).await();
        } catch (InterruptedException e) {
            interrupted.countDown();
            throw e;
        }
    }

    /** Writes continuously, so that an interrupt arrives during a write. */
    public void flood() {
        while (!System.out.checkError()) {
            System.out.println("flood");
        }
        interrupted.countDown();
    }

    /** Ignores interrupts. */
    public void deaf() {
        System.out.println("deaf");
        while (!released) {
            Thread.onSpinWait();
        }
    }

    void release() {
        released = true;
    }

    public String many(int count) {
        return "\u20ac".repeat(count);
    }
}
