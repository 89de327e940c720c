package carousel.service.sam.internal.host;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * An instance that runs below a subreaper ({@code reaper.pl}). It has the pid and the exit status of the application's
 * main process, but counts as alive until the last descendant has exited.
 */
public final class ReapedProcess extends Process {
    private static final int MAX_LINE_BYTES = 200;

    private final Process reaper;
    private final long mainPid;

    /** Empty if the main process has already exited. A handle, unlike a pid, cannot refer to a later process. */
    private final Optional<ProcessHandle> main;

    public ReapedProcess(Process reaper, long mainPid) {
        this.reaper = reaper;
        this.mainPid = mainPid;
        main = ProcessHandle.of(mainPid)
                .filter(process -> process.parent().map(ProcessHandle::pid).orElse(0L) == reaper.pid());
    }

    /** Waits until a new subreaper has reported the main process. */
    static ReapedProcess await(Process reaper) throws IOException {
        String line = readLine(reaper.getErrorStream());
        if (!line.matches("[0-9]{1,9}")) {
            reaper.destroy();
            throw new IOException("its subreaper failed (" + line + ")");
        }
        return new ReapedProcess(reaper, Long.parseLong(line));
    }

    private static String readLine(InputStream input) throws IOException {
        byte[] line = new byte[MAX_LINE_BYTES];
        int length = 0;
        for (int next = input.read(); next >= 0 && next != '\n' && length < line.length; next = input.read()) {
            line[length++] = (byte) next;
        }
        return new String(line, 0, length, StandardCharsets.UTF_8);
    }

    /** Returns the JDK's object for the subreaper, which another version of this bundle can take over. */
    public Process reaper() {
        return reaper;
    }

    /** Returns whether the subreaper has reported the exit. A handle would also seem dead if no file can be opened. */
    public boolean hasMainExited() {
        try {
            return reaper.getErrorStream().available() > 0;
        } catch (IOException e) {
            return false;
        }
    }

    /**
     * Returns whether the main process has exited by itself, and the subreaper waits for the other processes. That is
     * not so after a stop that the guard began, even if the supervisor has not learned of it yet.
     */
    public boolean isStoppingLeftovers() {
        if (!isAlive() || !hasMainExited()) {
            return false;
        }
        InputStream reports = reaper.getErrorStream();
        try {
            reports.mark(1);
            int first = reports.read();
            reports.reset();
            return first == '+';
        } catch (IOException e) {
            return false;
        }
    }

    /** Returns the number of processes that the main process has left, or 0 if that is unknown. Call it once. */
    int leftovers() {
        try {
            return hasMainExited() ? Integer.parseInt(readLine(reaper.getErrorStream())) : 0;
        } catch (IOException | NumberFormatException e) {
            return 0;
        }
    }

    /** Returns whether the {@link #leftovers} have all exited without a kill. Call it once, after that method. */
    public boolean haveLeftoversStopped() {
        try {
            InputStream reports = reaper.getErrorStream();
            return reports.available() > 0 && readLine(reports).equals("stopped");
        } catch (IOException e) {
            return false;
        }
    }

    /** Makes the subreaper kill all processes, including those for which it waits during a stop. */
    public void stopWaiting() {
        reaper.toHandle().destroy(); // unlike the method of the process, this leaves its pipes open
    }

    /** Kills the main process and its descendants, for the case that the subreaper itself was killed. */
    void killWithoutReaper() {
        main.filter(ProcessHandle::isAlive).ifPresent(process -> {
            List<ProcessHandle> descendants = process.descendants().toList();
            process.destroyForcibly();
            descendants.forEach(ProcessHandle::destroyForcibly);
        });
    }

    @Override
    public long pid() {
        return mainPid;
    }

    @Override
    public boolean isAlive() {
        return reaper.isAlive();
    }

    @Override
    public CompletableFuture<Process> onExit() {
        return reaper.onExit();
    }

    @Override
    public int waitFor() throws InterruptedException {
        return reaper.waitFor();
    }

    @Override
    public int exitValue() {
        return reaper.exitValue();
    }

    @Override
    public void destroy() {
        main.ifPresent(ProcessHandle::destroy);
    }

    @Override
    public Process destroyForcibly() {
        main.ifPresent(ProcessHandle::destroyForcibly);
        stopWaiting();
        return this;
    }

    @Override
    public OutputStream getOutputStream() {
        return reaper.getOutputStream();
    }

    @Override
    public InputStream getInputStream() {
        return InputStream.nullInputStream();
    }

    @Override
    public InputStream getErrorStream() {
        return InputStream.nullInputStream();
    }
}
