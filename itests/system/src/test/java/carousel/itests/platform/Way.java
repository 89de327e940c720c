package carousel.itests.platform;

import carousel.itests.fixture.Await;
import carousel.itests.fixture.ShellConnection;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * A way in which an administrator deploys a bundle. Each method takes the node's state directory, next to which its
 * directory {@code deploy} lies. A deployment blocks until the node has decided, and returns the reason for a rejection.
 */
public enum Way {
    /** The commands {@code bundle:install}, {@code bundle:update} and {@code bundle:uninstall}. */
    SHELL,
    /** A file in the directory {@code deploy}. */
    DIRECTORY,
    /** The commands {@code deploy} and {@code undeploy}, which change all nodes. */
    CLUSTER;

    /** Deploys a bundle for the first time. */
    public Optional<String> install(Path state, String bundle, Path jar) throws IOException, InterruptedException {
        return this == SHELL ? run(state, "bundle:install -s " + jar) : update(state, bundle, jar);
    }

    /** Deploys another version, whose content must differ from that of the running one. */
    public Optional<String> update(Path state, String bundle, Path jar) throws IOException, InterruptedException {
        return switch (this) {
            case SHELL -> run(state, "bundle:update " + bundle + " " + jar);
            case DIRECTORY -> drop(state, file(state, bundle), jar);
            case CLUSTER -> run(state, "deploy " + jar);
        };
    }

    /** Requests the removal of a bundle, which may happen later. */
    public void remove(Path state, String bundle) throws IOException {
        if (this == DIRECTORY) {
            Files.delete(file(state, bundle));
            return;
        }
        Optional<String> failure = run(state, (this == SHELL ? "bundle:uninstall " : "undeploy ") + bundle);
        if (failure.isPresent()) {
            throw new IOException(failure.get());
        }
    }

    private static Path file(Path state, String bundle) {
        return state.resolveSibling("deploy").resolve(bundle + ".jar");
    }

    private static Optional<String> run(Path state, String line) throws IOException {
        try (ShellConnection shell = new ShellConnection(state)) {
            ShellConnection.Result result = shell.execute(line);
            // Daemons and the peers of a test never take part in a deployment.
            boolean isAccepted = result.status() == 0 || result.errors().contains(", but these nodes were skipped: ");
            return isAccepted ? Optional.empty() : Optional.of(result.errors() + result.output());
        }
    }

    private static Optional<String> drop(Path state, Path file, Path jar) throws IOException, InterruptedException {
        Path partial = Files.copy(jar, state.resolveSibling("partial"));
        Files.move(partial, file, StandardCopyOption.ATOMIC_MOVE);
        Await.until(
                "the node has accepted or rejected " + file,
                () -> isKept(state, jar) || rejection(state, file).isPresent());
        return rejection(state, file);
    }

    private static Optional<String> rejection(Path state, Path file) throws IOException {
        try (ShellConnection shell = new ShellConnection(state)) {
            // Another problem's message may quote an earlier rejection from the log.
            String message = Pattern.quote(file + " is not deployed: ") + "([^\"\\\\]|\\\\.)*+";
            return Pattern.compile("\"bundle_rejected\"[^{}]*?(" + message + ")")
                    .matcher(shell.execute("doctor --json").output())
                    .results()
                    .map(match -> match.group(1))
                    .findFirst();
        }
    }

    /** Returns whether the node has stored the jar as the last version that worked. */
    private static boolean isKept(Path state, Path jar) throws IOException {
        if (!Files.exists(state.resolve("deployed"))) {
            return false;
        }
        try (Stream<Path> copies = Files.list(state.resolve("deployed"))) {
            for (Path copy : copies.toList()) {
                if (Files.mismatch(copy, jar) == -1) {
                    return true;
                }
            }
            return false;
        }
    }
}
