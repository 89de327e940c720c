package carousel.totem.internal.wire;

import java.nio.ByteBuffer;

/** Validates and describes Totem datagrams of any type. */
public final class Datagram {
    private Datagram() {}

    /** Validates a datagram in Corosync's order: first the common header, then the type's fields (totem-wire 2). */
    public static ValidationResult validate(ByteBuffer buffer, int at, int length) {
        ValidationResult verdict = Header.validate(buffer, at, length);
        if (verdict != ValidationResult.ACCEPTED) {
            return verdict;
        }
        if (length > Header.MAX_DATAGRAM_BYTES) {
            return ValidationResult.TOO_LONG;
        }
        return switch (Header.type(buffer, at)) {
            case ORF_TOKEN -> OrfToken.validate(buffer, at, length);
            case MCAST -> Mcast.validate(buffer, at, length);
            case MERGE_DETECT -> MergeDetect.validate(buffer, at, length);
            case JOIN -> Join.validate(buffer, at, length);
            case COMMIT_TOKEN -> CommitToken.validate(buffer, at, length);
            case HOLD_CANCEL -> HoldCancel.validate(buffer, at, length);
        };
    }

    /** Describes a datagram, or the reason why it is invalid, for logs. */
    public static String describe(ByteBuffer buffer, int at, int length) {
        ValidationResult verdict = validate(buffer, at, length);
        if (verdict != ValidationResult.ACCEPTED) {
            return "datagram of " + length + " bytes that " + verdict.text();
        }
        return switch (Header.type(buffer, at)) {
            case ORF_TOKEN ->
                OrfToken.describe(buffer, at)
                        + (ParkingTrailer.isPresent(buffer, at, length) ? ParkingTrailer.describe(buffer, at) : "");
            case MCAST -> Mcast.describe(buffer, at, length);
            case MERGE_DETECT -> MergeDetect.describe(buffer, at);
            case JOIN -> Join.describe(buffer, at);
            case COMMIT_TOKEN -> CommitToken.describe(buffer, at);
            case HOLD_CANCEL ->
                HoldCancel.describe(buffer, at)
                        + (TokenRequest.isPresent(buffer, at, length) ? TokenRequest.describe(buffer, at) : "");
        };
    }
}
