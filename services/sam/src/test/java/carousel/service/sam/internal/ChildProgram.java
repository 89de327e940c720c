package carousel.service.sam.internal;

import carousel.sam.Sam;
import carousel.sam.SamException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/** The supervised application of the tests. It performs its arguments as steps, in order. */
final class ChildProgram {
    private static final byte[] LINE = ("x".repeat(999) + "\n").getBytes(StandardCharsets.US_ASCII);

    private ChildProgram() {}

    public static void main(String[] steps) throws Exception {
        Sam sam = Sam.current();
        for (String step : steps) {
            String[] parts = step.split("=", 2);
            String value = parts.length == 2 ? parts[1] : "";
            switch (parts[0]) {
                case "first" -> { // what follows is for the first instance only
                    if (sam.instance() > 1) {
                        Thread.sleep(Long.MAX_VALUE);
                    }
                }
                case "check" -> sam.onHealthCheck(() -> true);
                case "stuck" -> {
                    boolean isFirst = sam.instance() == 1;
                    long begin = System.nanoTime();
                    sam.onHealthCheck(() -> {
                        while (isFirst && System.nanoTime() - begin > 500_000_000) {
                            Thread.onSpinWait(); // the process and its other threads keep running
                        }
                        return true;
                    });
                }
                case "start" -> sam.start();
                case "stop" -> sam.stop();
                case "store" -> sam.store(new byte[Integer.parseInt(value)]);
                case "count" -> {
                    byte[] last = sam.data();
                    byte[] next = Arrays.copyOf(last, last.length + 1);
                    next[last.length] = (byte) sam.instance();
                    sam.store(next);
                }
                case "tell" ->
                    System.out.println("instance " + sam.instance() + " data " + sam.data().length + " "
                            + Arrays.toString(Arrays.copyOf(sam.data(), Math.min(3, sam.data().length))));
                case "tick" -> {
                    while (true) { // each tick has reached a supervisor
                        sam.store(sam.data());
                        System.out.println("tick");
                        Thread.sleep(50);
                    }
                }
                case "quorum" -> { // prints each change
                    for (boolean isQuorate = sam.isQuorate(); ; isQuorate = !isQuorate) {
                        System.out.println("quorate " + isQuorate);
                        while (sam.isQuorate() == isQuorate) {
                            Thread.sleep(10);
                        }
                    }
                }
                case "write" -> {
                    for (int i = 0; i < Integer.parseInt(value); i++) {
                        System.out.write(LINE);
                    }
                }
                case "fork" -> new ProcessBuilder("setsid", "sleep", value).start();
                case "deaf" ->
                    new ProcessBuilder("sh", "-c", "trap '' TERM; sleep " + value)
                            .inheritIO()
                            .start();
                case "wait" -> Thread.sleep(Long.parseLong(value));
                case "fail" -> {
                    sam.markFailed();
                    Thread.sleep(Long.MAX_VALUE);
                }
                case "exit" -> Runtime.getRuntime().halt(Integer.parseInt(value));
                case "misuse" -> misuse(sam);
                default -> throw new IllegalArgumentException(step);
            }
        }
        Thread.sleep(Long.MAX_VALUE);
    }

    private interface Call {
        void run() throws InterruptedException;
    }

    /** Makes calls in the wrong order and prints their status codes, for comparison with libsam. */
    private static void misuse(Sam sam) throws InterruptedException {
        printStatus("stop", sam::stop);
        printStatus("heartbeat", sam::heartbeat);
        printStatus("start", sam::start);
        printStatus("start", sam::start);
        printStatus("check", () -> sam.onHealthCheck(() -> true));
        printStatus("heartbeat", sam::heartbeat);
        printStatus("stop", sam::stop);
        printStatus("stop", sam::stop);
        printStatus("check", () -> sam.onHealthCheck(() -> true));
        printStatus("close", sam::close);
        printStatus("close", sam::close);
        printStatus("store", () -> sam.store(new byte[1]));
    }

    private static void printStatus(String name, Call call) throws InterruptedException {
        int status = 1;
        try {
            call.run();
        } catch (SamException e) {
            status = e.status();
        }
        System.out.println(name + " " + status);
    }
}
