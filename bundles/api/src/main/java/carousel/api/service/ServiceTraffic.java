package carousel.api.service;

/**
 * The message counts for one message type (function) of a service, since the service was attached.
 *
 * @param sent the number of messages that this node sent
 * @param received the number of messages received from all members, including this node
 */
public record ServiceTraffic(long sent, long received) {}
