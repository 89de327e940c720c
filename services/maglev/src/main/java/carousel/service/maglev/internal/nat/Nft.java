package carousel.service.maglev.internal.nat;

import carousel.api.process.ChildProcesses;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** Runs the program {@code nft}. */
final class Nft {
    private static final long TIMEOUT_MILLIS = 30_000;
    private static final int MAX_ERROR_LENGTH = 200;

    private Nft() {}

    /**
     * Runs a script as one transaction and returns its output. Listings omit counts and the elements of named sets,
     * because packets change those.
     *
     * @throws IOException with the cause and the remedy
     */
    static String run(String script) throws IOException {
        // With files instead of pipes, a stuck program cannot block this thread beyond the timeout.
        Path input = Files.createTempFile("carousel", ".nft");
        Path output = Files.createTempFile("carousel", ".txt");
        try {
            Files.writeString(input, script);
            Process process = start(input, output);
            if (!ChildProcesses.waitOrKill(process, TIMEOUT_MILLIS)) {
                throw new IOException("nft did not finish within " + TIMEOUT_MILLIS + " ms. Check the host's load.");
            }
            String text = new String(Files.readAllBytes(output), StandardCharsets.UTF_8);
            if (process.exitValue() != 0) {
                String error = text.lines().findFirst().orElse("").replaceFirst(".*Error: ", "");
                throw new IOException(
                        "nft has failed (" + error.substring(0, Math.min(error.length(), MAX_ERROR_LENGTH))
                                + "). NAT needs CAP_NET_ADMIN and the kernel modules nft_nat, nft_chain_nat, nft_masq,"
                                + " nft_redir, nft_ct and nft_hash.");
            }
            return text;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("nft was interrupted, because the node is stopping.");
        } finally {
            Files.deleteIfExists(input);
            Files.deleteIfExists(output);
        }
    }

    private static Process start(Path input, Path output) throws IOException {
        try {
            return ChildProcesses.builder(List.of("nft", "--stateless", "--terse", "--file", input.toString()))
                    .redirectErrorStream(true)
                    .redirectOutput(output.toFile())
                    .start();
        } catch (IOException e) {
            throw new IOException("NAT needs the program nft, which cannot be started. Install nftables.", e);
        }
    }
}
