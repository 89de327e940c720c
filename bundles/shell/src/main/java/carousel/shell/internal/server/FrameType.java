package carousel.shell.internal.server;

/** The frame types of the shell protocol. A frame is a type byte, a four-byte big-endian length, and the content. */
final class FrameType {
    /** Client: execute the command line. */
    static final byte EXECUTE = 'X';

    /** Client: request completions. The content is the cursor in characters (four bytes, big endian), then the line. */
    static final byte COMPLETE = 'C';

    /** Client: interrupt the running command. */
    static final byte INTERRUPT = 'I';

    /** Server, once after connecting: the product and version, a newline, and the node's name. */
    static final byte HELLO = 'H';

    /** Server: output. */
    static final byte OUTPUT = 'O';

    /** Server: error output. */
    static final byte ERROR = 'E';

    /** Server: a command has finished. The content is its exit status (four bytes, big endian). */
    static final byte STATUS = 'S';

    /** Server: completion candidates, separated by newlines. */
    static final byte CANDIDATES = 'L';

    /** The length of the type and length fields. */
    static final int HEADER_BYTES = 5;

    /** The maximum content length. A longer frame closes the connection. */
    static final int MAX_CONTENT_BYTES = 1 << 20;

    private FrameType() {}
}
