package carousel.knet.internal.crypto;

import carousel.api.crypto.CryptoProvider;
import carousel.api.crypto.CryptoSettings;
import carousel.api.knet.Knet;
import carousel.knet.internal.SettingsCheck;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The crypto configurations of a handle and the one that outgoing packets use (knet-wire 2.6). */
public final class CryptoSlots {
    /** By slot number; {@link Knet#CLEAR} stays empty. */
    private final @Nullable CryptoSlot[] slots = new @Nullable CryptoSlot[Knet.CRYPTO_SLOTS + 1];

    private List<CryptoProvider> providers = List.of();
    private int transmitSlot = Knet.CLEAR;
    private boolean unencryptedAllowed = true;

    /**
     * Fills a slot, 1 or 2, or empties it.
     *
     * @throws IllegalStateException when outgoing packets use it
     * @throws IllegalArgumentException when there is no such slot, or all providers refuse the settings
     */
    public void configure(int slotNumber, @Nullable CryptoSettings settings) {
        SettingsCheck.checkRange("slot", slotNumber, 1, Knet.CRYPTO_SLOTS);
        if (slotNumber == transmitSlot) {
            throw new IllegalStateException("Crypto slot " + slotNumber + " is in use; choose another one first.");
        }
        CryptoSlot filled = null;
        if (settings != null) {
            filled = new CryptoSlot(settings);
            filled.useProviders(providers);
            if (!providers.isEmpty() && !filled.isReady()) {
                throw new IllegalArgumentException(filled.lastError());
            }
        }
        CryptoSlot before = slots[slotNumber];
        slots[slotNumber] = filled;
        if (before != null) {
            before.close();
        }
    }

    /**
     * Chooses the slot for outgoing packets.
     *
     * @throws IllegalArgumentException when there is no such slot, or it is empty
     */
    public void useForTransmit(int slotNumber) {
        SettingsCheck.checkRange("slot", slotNumber, Knet.CLEAR, Knet.CRYPTO_SLOTS);
        if (slotNumber != Knet.CLEAR && slots[slotNumber] == null) {
            throw new IllegalArgumentException("Crypto slot " + slotNumber + " is empty; fill it first.");
        }
        transmitSlot = slotNumber;
    }

    public void allowUnencrypted(boolean allowed) {
        unencryptedAllowed = allowed;
    }

    /** Whether a packet that no slot opens is taken for a clear one. */
    public boolean isUnencryptedAllowed() {
        return unencryptedAllowed;
    }

    /** Whether incoming packets have to be opened. */
    public boolean decryptsIncoming() {
        for (CryptoSlot slot : slots) {
            if (slot != null) {
                return true;
            }
        }
        return false;
    }

    /** Returns whether every configured slot has a provider, so that a packet that none decrypts has a wrong key. */
    public boolean canReceive() {
        for (CryptoSlot slot : slots) {
            if (slot != null && !slot.isReady()) {
                return false;
            }
        }
        return true;
    }

    /** Returns a log message for each configured slot that has no provider. */
    public List<String> missingProviders() {
        List<String> messages = new ArrayList<>();
        for (CryptoSlot slot : slots) {
            if (slot != null && !slot.isReady()) {
                messages.add("crypto: No provider for " + slot.settings() + ": nothing is sent until one comes");
            }
        }
        return messages;
    }

    /** Whether outgoing packets have to be sealed, be it possible or not. */
    public boolean encryptsOutgoing() {
        return slots[transmitSlot] != null;
    }

    /** Whether outgoing packets can go out: in clear, or sealed by a provider that is there. */
    public boolean canTransmit() {
        CryptoSlot slot = slots[transmitSlot];
        return slot == null || slot.isReady();
    }

    /** Bytes that sealing adds to outgoing packets; the last known value while no provider is there. */
    public CryptoOverhead overhead() {
        CryptoSlot slot = slots[transmitSlot];
        return slot == null ? CryptoOverhead.NONE : slot.overhead();
    }

    /**
     * Seals packets that stand back to back into the target at its position.
     *
     * @param packetBytes length of each but perhaps the last
     * @return false when no provider could; nothing may be sent then
     */
    public boolean encrypt(ByteBuffer plain, int packetBytes, ByteBuffer encrypted) {
        CryptoSlot slot = slots[transmitSlot];
        return slot != null && slot.encrypt(plain, packetBytes, encrypted);
    }

    /** Opens a packet into the target at its position, by the transmit slot first, then by the others. */
    public boolean decrypt(ByteBuffer encrypted, ByteBuffer plain) {
        CryptoSlot transmit = slots[transmitSlot];
        if (transmit != null && transmit.decrypt(encrypted, plain)) {
            return true;
        }
        for (CryptoSlot slot : slots) {
            if (slot != null && slot != transmit && slot.decrypt(encrypted, plain)) {
                return true;
            }
        }
        return false;
    }

    /** Hands on the providers that are there now, the best first. */
    public void useProviders(List<CryptoProvider> available) {
        providers = available;
        for (CryptoSlot slot : slots) {
            if (slot != null) {
                slot.useProviders(available);
            }
        }
    }

    public void close() {
        for (CryptoSlot slot : slots) {
            if (slot != null) {
                slot.close();
            }
        }
    }
}
