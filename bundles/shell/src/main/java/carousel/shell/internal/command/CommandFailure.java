package carousel.shell.internal.command;

import java.util.function.IntSupplier;

/** A command could not do what it was asked; the message is a sentence for who typed it. */
public final class CommandFailure extends Exception implements IntSupplier {
    private static final long serialVersionUID = 1L;

    private final int status;

    public CommandFailure(String sentence) {
        this(ExitStatus.FAILED, sentence);
    }

    /**
     * A failure with a status of its own.
     *
     * @param sentence empty when the command has said everything
     */
    public CommandFailure(int status, String sentence) {
        super(sentence, null, true, false);
        this.status = status;
    }

    /** For who typed it; empty when the command has said everything. */
    public String sentence() {
        return String.valueOf(getMessage());
    }

    /** What the command ends with. */
    public int status() {
        return status;
    }

    /** The status, for other bundles that run commands and cannot see this class. */
    @Override
    public int getAsInt() {
        return status;
    }
}
