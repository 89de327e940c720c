package carousel.service.maglev.xdp.internal;

import java.io.BufferedReader;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/** Runs in the network of {@link RestartTest}. Starts and kills {@link RestartLife} processes while packets flow. */
final class RestartScenario {
    private static final int LIVES = 3;

    private RestartScenario() {}

    /** The command for another class with a main method. */
    static List<String> java(Class<?> main, String... arguments) {
        List<String> command = new ArrayList<>(List.of(
                System.getProperty("java.home") + "/bin/java",
                "-XX:+UseSerialGC",
                "-XX:TieredStopAtLevel=1",
                "-Djava.net.preferIPv4Stack=true",
                "-cp",
                System.getProperty("java.class.path"),
                main.getName()));
        command.addAll(List.of(arguments));
        return command;
    }

    public static void main(String[] arguments) throws Exception {
        Process life = start(java(RestartLife.class));
        List<String> sender = new ArrayList<>(List.of("ip", "netns", "exec", "client"));
        sender.addAll(java(RestartSender.class));
        Process packets = start(sender);
        for (int i = 0; i < LIVES; i++) {
            life.destroyForcibly().waitFor(); // SIGKILL
            life = start(java(RestartLife.class));
        }
        Process second = start(java(RestartLife.class)); // takes over from a running process
        life.destroyForcibly().waitFor();
        packets.getOutputStream().close();
        packets.inputReader().lines().forEach(System.out::println);
        second.getOutputStream().write('\n');
        second.getOutputStream().flush();
        second.inputReader().lines().forEach(System.out::println);
        System.exit(packets.waitFor() + second.waitFor());
    }

    /** Starts a process and waits for its first line. */
    private static Process start(List<String> command) throws IOException {
        Process process = new ProcessBuilder(command)
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
        BufferedReader lines = process.inputReader();
        String first = lines.readLine();
        if (!"ready".equals(first)) {
            throw new IOException(command + " said " + first);
        }
        return process;
    }
}
