package carousel.itest.verify;

import java.util.Arrays;

/** Reports a difference between a recording and Carousel's behaviour. */
final class Mismatch extends RuntimeException {
    /** Marks a mismatch that concerns no single datagram. */
    static final int WHOLE_FILE = -1;

    private static final long serialVersionUID = 1L;

    private final int datagram;

    Mismatch(int datagram, String description) {
        super(description);
        this.datagram = datagram;
    }

    /** Throws if two values differ. The message shows both. */
    static void requireEqual(int datagram, String name, Object recorded, Object own) {
        if (!recorded.equals(own)) {
            throw new Mismatch(datagram, name + " is " + recorded + " in the recording, " + own + " in Carousel");
        }
    }

    /** Throws if two packets differ. The message names the first differing byte. */
    static void requireSameBytes(int datagram, String name, byte[] recorded, byte[] own) {
        int at = Arrays.mismatch(recorded, own);
        if (at >= 0) {
            throw new Mismatch(
                    datagram,
                    name + " differs at byte " + at + ": " + describe(recorded, at) + " in the recording, "
                            + describe(own, at) + " in Carousel");
        }
    }

    private static String describe(byte[] bytes, int at) {
        return at < bytes.length ? String.format("%02x", bytes[at]) : "end of data";
    }

    /** Returns the report line, without the file name. */
    String describe() {
        return (datagram == WHOLE_FILE ? "" : "datagram " + datagram + ": ") + getMessage();
    }
}
