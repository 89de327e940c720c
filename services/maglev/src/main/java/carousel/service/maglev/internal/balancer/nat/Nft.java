package carousel.service.maglev.internal.balancer.nat;

import carousel.common.process.Program;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/** Runs the program {@code nft}. */
public final class Nft {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final int MAX_ERROR_LENGTH = 200;

    /** A script that may be too long for a string. */
    interface Script {
        void write(Appendable output) throws IOException;
    }

    private Nft() {}

    /**
     * Runs a script as one transaction and returns its output. Listings omit counts and the elements of named sets,
     * because packets change those.
     *
     * @throws IOException with the cause and the remedy
     */
    public static String run(String script) throws IOException {
        return run(output -> output.append(script));
    }

    static String run(Script script) throws IOException {
        Path input = Files.createTempFile("carousel", ".nft");
        try {
            try (Writer output = Files.newBufferedWriter(input)) {
                script.write(output);
            }
            Program.Result result = runFile(input);
            if (result.timedOut()) {
                throw new IOException(
                        "nft did not finish within " + TIMEOUT.toMillis() + " ms. Check the host's load.");
            }
            if (!result.succeeded()) {
                String error = result.output().lines().findFirst().orElse("").replaceFirst(".*Error: ", "");
                throw new IOException(
                        "nft has failed (" + error.substring(0, Math.min(error.length(), MAX_ERROR_LENGTH))
                                + "). It needs CAP_NET_ADMIN and the kernel module nf_tables. NAT also needs nft_nat,"
                                + " nft_chain_nat, nft_masq, nft_redir, nft_ct and nft_hash.");
            }
            return result.output();
        } finally {
            Files.deleteIfExists(input);
        }
    }

    private static Program.Result runFile(Path script) throws IOException {
        try {
            // A truncated listing would hide changes to the end of a large table.
            return Program.of(List.of("nft", "--stateless", "--terse", "--file", script.toString()))
                    .maxOutputBytes(Integer.MAX_VALUE)
                    .run(TIMEOUT);
        } catch (IOException e) {
            throw new IOException("The program nft cannot be started. Install nftables.", e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("nft was interrupted, because the node is stopping.");
        }
    }
}
