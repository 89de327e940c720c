package carousel.embedded;

/** The protocol of the links between the members. All members must use the same one. */
public enum Transport {
    /** The default. It is the fastest transport, and the only one of these that Corosync daemons support. */
    UDP,
    /** For networks that block or throttle UDP. Traffic is encrypted only with {@link NodeBuilder#sharedSecret(byte[])}. */
    TCP,
    /** TCP inside TLS 1.3. Members authenticate with {@link NodeBuilder#sharedSecret(byte[])} and need no certificates. */
    TLS
}
