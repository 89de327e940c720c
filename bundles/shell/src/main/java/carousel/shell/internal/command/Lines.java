package carousel.shell.internal.command;

import carousel.text.command.ToolOutput;

/** Prints a long listing in blocks, because each write costs a frame and a thread switch. Close it to print the rest. */
public final class Lines implements AutoCloseable {
    private static final int BLOCK_CHARACTERS = 16 << 10;

    private final ToolOutput output;
    private final StringBuilder block = new StringBuilder();

    public Lines(ToolOutput output) {
        this.output = output;
    }

    /** Adds a line, or ends the command if its client has gone. */
    public void add(String line) throws InterruptedException {
        Responses.stopIfInterrupted();
        if (block.append(line).append('\n').length() >= BLOCK_CHARACTERS) {
            flush();
        }
    }

    private void flush() {
        if (!block.isEmpty()) {
            output.text(block.toString());
            block.setLength(0);
        }
    }

    @Override
    public void close() {
        flush();
    }
}
