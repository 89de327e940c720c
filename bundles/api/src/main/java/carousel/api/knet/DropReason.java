package carousel.api.knet;

import carousel.api.internal.knet.KnetListener;

/**
 * The reason why the link manager (knet) dropped a packet or message between cluster nodes. For the packets that the
 * load balancer drops, see the unrelated {@link carousel.api.internal.maglev.DropReason}.
 */
public enum DropReason {
    /**
     * The packet has a different key or crypto configuration, was modified, or is unencrypted. Includes failed TLS
     * handshakes.
     */
    NOT_AUTHENTIC,
    /** Traffic was dropped because no crypto configuration is installed and unencrypted traffic is not allowed. */
    CLEAR_REFUSED,
    /** The header, length or fragment numbers are invalid. */
    MALFORMED,
    /** The sender's host id is not configured. */
    UNKNOWN_HOST,
    /** The packet names an unknown or disabled link, or a data packet comes from an address that no link has. */
    UNKNOWN_LINK,
    /** The link's access list rejected the source address. */
    NOT_ALLOWED,
    /** The data came from a host that has no usable link (knet-wire 3.3). */
    NOT_REACHABLE,
    /** The data has already been received (knet-wire 3.4). */
    DUPLICATE,
    /** Some fragments of the message never arrived (knet-wire 3.5). */
    INCOMPLETE,
    /** The compression model is unknown, or no provider could decompress the message. */
    UNDECODABLE,
    /** The message is empty, or its channel is not open. */
    NO_CHANNEL,
    /** {@link KnetListener#accepts} rejected the message. */
    FILTERED,
    /**
     * The packet was not sent or not decrypted because the crypto provider is missing. It is never sent unencrypted.
     */
    NO_CRYPTO,
    /** The destination host is unreachable. */
    NO_ROUTE
}
