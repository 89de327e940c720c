package carousel.blocks.internal.admin;

import carousel.api.CorosyncStatus;
import carousel.blocks.LimitExceededException;
import carousel.blocks.NotAppliedException;
import carousel.blocks.OutcomeUnknownException;
import carousel.blocks.admin.Administration.Backup;
import carousel.blocks.internal.admin.BackupReader.Summary;
import carousel.blocks.internal.objects.ObjectCommands;
import carousel.blocks.internal.objects.RestoreCommands;
import carousel.common.log.Futures;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Restores one backup through the log (replication-backup 3). Its steps run one after the other on the library's
 * threads, where they may wait for the file. Only one command is in flight, which bounds the memory and lets other
 * writes pass between the batches.
 */
final class RestoreJob {
    private static final Logger LOG = LoggerFactory.getLogger(RestoreJob.class);
    private static final Duration ABORT_RETRY_DELAY = Duration.ofSeconds(1);

    @FunctionalInterface
    private interface Step {
        void run() throws IOException;
    }

    private final AdministeredMember member;
    private final Path file;
    private final long id;
    private final CompletableFuture<Backup> result = new CompletableFuture<>();

    // Each step hands these to the next through an executor.
    private @Nullable BackupReader reader;
    private boolean mayHaveStaged;
    private boolean mayHaveSwapped;

    private RestoreJob(AdministeredMember member, Path file) {
        this.member = member;
        this.file = file;
        id = member.environment().uniqueNumber();
    }

    /** Starts a restore. Cancelling the future aborts it, unless the swap has been submitted. */
    static CompletableFuture<Backup> start(AdministeredMember member, Path file) {
        RestoreJob job = new RestoreJob(member, file);
        job.runLater(job::verify);
        return job.result;
    }

    /** Reads the whole file first, so that a bad one never reaches the log or displaces another restore. */
    private void verify() throws IOException {
        Summary summary = BackupReader.verify(file);
        if (!summary.backup().group().equals(member.group())) {
            throw new IOException("The backup " + file + " belongs to the group \""
                    + GroupAdministration.printable(summary.backup().group()) + "\", expected \"" + member.group()
                    + "\".");
        }
        long maxStateBytes = member.maxStateBytes().getAsLong();
        if (summary.stateBytes() > maxStateBytes) {
            throw new LimitExceededException(
                    CorosyncStatus.TOO_BIG,
                    "maxStateBytes",
                    maxStateBytes,
                    "The backup " + file + " holds a state of " + summary.stateBytes() + " bytes, expected at most "
                            + maxStateBytes
                            + " (maxStateBytes). Raise the limit and the heap on all members.");
        }
        // After the barrier, this member knows the revisions that the group has issued.
        after(member.replica().readBarrier(), () -> raiseRevisions(summary));
    }

    /**
     * The backup may come from a lost group whose clocks were ahead. Resources outside the cluster remember its tokens,
     * so the revisions rise before the swap grants any lock (Z-15).
     */
    private void raiseRevisions(Summary summary) {
        after(member.replica().raiseRevisions(summary.revision()), () -> begin(summary));
    }

    private void begin(Summary summary) throws IOException {
        reader = BackupReader.open(file);
        mayHaveStaged = true;
        afterAccepted(member.replica().submit(RestoreCommands.begin(id)), () -> stageNext(summary));
    }

    private void stageNext(Summary summary) throws IOException {
        BackupReader source = Objects.requireNonNull(reader);
        byte[] batch = source.nextBatch();
        if (batch != null) {
            afterAccepted(member.replica().submit(RestoreCommands.stage(id, batch)), () -> stageNext(summary));
            return;
        }
        // The group, the size and the revision were checked in the first pass, so this one must have read the same
        // bytes.
        if (!source.summary().equals(summary)) {
            throw new IOException("The backup " + file + " changed during the restore. Nothing was restored.");
        }
        closeFile();
        mayHaveSwapped = true;
        afterAccepted(member.replica().submit(RestoreCommands.swap(id)), () -> {
            LOG.warn(
                    "Group {}: restored {} entries from {}, a backup of {}. All holders have lost their locks",
                    member.group(),
                    summary.backup().entries(),
                    file,
                    summary.backup().created());
            result.complete(summary.backup());
        });
    }

    private void afterAccepted(CompletableFuture<byte[]> command, Step next) {
        after(command, () -> {
            if (!ObjectCommands.isAccepted(command.join())) {
                mayHaveStaged = false;
                throw new NotAppliedException(
                        CorosyncStatus.TRY_AGAIN,
                        "The restore of " + file + " was abandoned, because another restore has begun or this member "
                                + "was cut off from its group. Nothing was restored from this file.");
            }
            next.run();
        });
    }

    private void after(CompletableFuture<?> operation, Step next) {
        Futures.whenDone(
                operation,
                LOG,
                "Continuing a restore",
                (value, failure) -> runLater(() -> {
                    if (failure != null) {
                        throw translate(failure);
                    }
                    next.run();
                }));
    }

    /** Only the swap is visible. Before it, even a command with an unknown outcome has changed nothing. */
    private RuntimeException translate(Throwable failure) {
        RuntimeException translated = member.failures().apply(failure);
        return translated instanceof OutcomeUnknownException && !mayHaveSwapped
                ? new NotAppliedException(
                        CorosyncStatus.TRY_AGAIN,
                        "Nothing was restored from " + file + ", because a preparatory step failed: "
                                + translated.getMessage())
                : translated;
    }

    private void runLater(Step step) {
        member.callbacks().runOwn(() -> {
            try {
                if (result.isCancelled() && !mayHaveSwapped) {
                    cleanUp();
                } else {
                    step.run();
                }
            } catch (IOException | RuntimeException | Error e) {
                result.completeExceptionally(e);
                cleanUp();
            }
        });
    }

    private void cleanUp() {
        closeFile();
        if (mayHaveStaged) {
            abort();
        }
    }

    /**
     * Frees the staged entries on all members. The end of this member's session also does, but the session can outlast
     * the failure, so the command is repeated until it is applied. It cannot overtake a swap that is still in flight.
     */
    private void abort() {
        Futures.whenDone(
                member.replica().submit(RestoreCommands.abort(id)), LOG, "Aborting a restore", (r, failure) -> {
                    if (failure != null && !member.replica().status().state().isFinal()) {
                        member.callbacks().schedule(ABORT_RETRY_DELAY, this::abort);
                    }
                });
    }

    private void closeFile() {
        try {
            if (reader != null) {
                reader.close();
            }
        } catch (IOException e) {
            LOG.debug("Closing the backup {} failed: {}", file, e.toString());
        }
    }
}
