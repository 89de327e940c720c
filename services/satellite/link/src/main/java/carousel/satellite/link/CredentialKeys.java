package carousel.satellite.link;

import carousel.text.value.Key;
import carousel.text.value.KeyTable;

/** The keys with which parents and satellites authenticate. */
final class CredentialKeys {
    static final KeyTable TABLE = new KeyTable("satellites", "satellites");

    /** The file with the join secret, which must not be the cluster key. Set either this key or {@code certfile}. */
    static final Key SECRETFILE = TABLE.add(Key.text("satellites.secretfile"));

    /** The file with a further join secret, which this node accepts from its peers during a rotation. */
    static final Key EXTRA_SECRETFILE = TABLE.add(Key.text("satellites.extra_secretfile"));

    /** This node's certificate, in a PEM file of at most 1 MiB. It requires {@code keyfile} and {@code cafile}. */
    static final Key CERTFILE = TABLE.add(Key.text("satellites.certfile"));

    /** The certificate's private key, in an unencrypted PEM file of at most 1 MiB: PKCS #8, PKCS #1 or SEC 1. */
    static final Key KEYFILE = TABLE.add(Key.text("satellites.keyfile"));

    /** The certificates of the authorities, in a PEM file of at most 1 MiB. */
    static final Key CAFILE = TABLE.add(Key.text("satellites.cafile"));

    private CredentialKeys() {}
}
