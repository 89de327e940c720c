package carousel.service.sam.internal.singleton.token;

import carousel.api.process.ThreadPools;
import carousel.common.file.AtomicFiles;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;

/** Stores the highest fencing token as a decimal number. Only a large ring sequence number or a restore needs it. */
public final class TokenFile implements TokenStore {
    private final Path directory;
    private final Path file;

    /** Uses a file in the supervisor's directory. Its name starts with a dot, unlike that of an application. */
    public TokenFile(Path directory) {
        this.directory = directory;
        file = directory.resolve(".fencing-token");
    }

    public Path directory() {
        return directory;
    }

    /** Returns the stored token, or 0 if there is none. Blocks on the disk. */
    public long read() throws IOException {
        String content;
        try {
            content = Files.readString(file, StandardCharsets.ISO_8859_1).strip();
        } catch (NoSuchFileException e) {
            return 0;
        }
        try {
            long token = Long.parseLong(content);
            if (token > 0 && token <= FencingTokens.MAX_TOKEN) {
                return token;
            }
        } catch (NumberFormatException e) {
            // reported below
        }
        throw new IOException(file + " is damaged, expected a number from 1 to " + FencingTokens.MAX_TOKEN
                + "; copy the file from another node");
    }

    @Override
    public CompletableFuture<Void> write(long token) {
        CompletableFuture<Void> written = new CompletableFuture<>();
        Runnable task = () -> {
            try {
                writeNow(token);
                written.complete(null);
            } catch (IOException e) {
                written.completeExceptionally(e);
            }
        };
        ThreadPools.startWhenPossible("carousel-sam-token", task);
        return written;
    }

    /** Writes the token, and blocks until it would survive a power loss. */
    public void writeNow(long token) throws IOException {
        AtomicFiles.writeDurable(file, (token + "\n").getBytes(StandardCharsets.UTF_8));
    }
}
