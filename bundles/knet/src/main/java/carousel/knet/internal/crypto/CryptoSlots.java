package carousel.knet.internal.crypto;

import carousel.api.crypto.CryptoProvider;
import carousel.api.crypto.CryptoSettings;
import carousel.api.internal.knet.Knet;
import carousel.knet.internal.SettingsCheck;
import carousel.knet.internal.provider.ProviderFailures;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The two crypto configurations (slots) of a link manager, and which one outgoing packets use (knet-wire 2.6). */
public final class CryptoSlots {
    /** Indexed by slot number. The element {@link Knet#CLEAR} stays null. */
    private final @Nullable CryptoSlot[] slots = new @Nullable CryptoSlot[Knet.CRYPTO_SLOTS + 1];

    private List<CryptoProvider> providers = List.of();
    private int transmitSlot = Knet.CLEAR;
    private boolean unencryptedAllowed = true;
    private final ProviderFailures failures;

    public CryptoSlots(ProviderFailures failures) {
        this.failures = failures;
    }

    /**
     * Configures slot 1 or 2. Null empties it.
     *
     * @throws IllegalStateException if outgoing packets use the slot
     * @throws IllegalArgumentException if there is no such slot, or all providers reject the settings
     */
    public void configure(int slotNumber, @Nullable CryptoSettings settings) {
        SettingsCheck.checkRange("slot", slotNumber, 1, Knet.CRYPTO_SLOTS);
        if (slotNumber == transmitSlot) {
            throw new IllegalStateException(
                    "Crypto slot " + slotNumber + " is in use. Select another slot before you change it.");
        }
        CryptoSlot filled = null;
        if (settings != null) {
            filled = new CryptoSlot(settings, failures);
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
     * Selects the slot for outgoing packets.
     *
     * @throws IllegalArgumentException if there is no such slot, or it is empty
     */
    public void useForTransmit(int slotNumber) {
        SettingsCheck.checkRange("slot", slotNumber, Knet.CLEAR, Knet.CRYPTO_SLOTS);
        if (slotNumber != Knet.CLEAR && slots[slotNumber] == null) {
            throw new IllegalArgumentException(
                    "Crypto slot " + slotNumber + " is empty. Configure it before you select it.");
        }
        transmitSlot = slotNumber;
    }

    public void allowUnencrypted(boolean allowed) {
        unencryptedAllowed = allowed;
    }

    /** Returns whether a packet that no slot can decrypt is processed as unencrypted. */
    public boolean isUnencryptedAllowed() {
        return unencryptedAllowed;
    }

    /** Returns whether incoming packets must be decrypted. */
    public boolean decryptsIncoming() {
        for (CryptoSlot slot : slots) {
            if (slot != null) {
                return true;
            }
        }
        return false;
    }

    /**
     * Returns whether every configured slot has a crypto provider. If not, a packet may fail to decrypt even though its
     * key is correct.
     */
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
                messages.add("crypto: No provider for " + slot.settings() + ": nothing is sent until you install a"
                        + " crypto provider bundle that supports these settings");
            }
        }
        return messages;
    }

    /** Returns whether these providers support the settings of every slot. */
    public boolean wouldWorkWith(List<CryptoProvider> candidates) {
        for (CryptoSlot slot : slots) {
            if (slot != null && candidates.stream().noneMatch(slot::isSupportedBy)) {
                return false;
            }
        }
        return true;
    }

    /** Returns why no slot uses a provider, or an empty string if one does. */
    public String reasonUnused(CryptoProvider provider) {
        String reason = "encryption is off";
        for (CryptoSlot slot : slots) {
            if (slot != null && !reason.isEmpty()) {
                reason = slot.reasonUnused(provider);
            }
        }
        return reason;
    }

    /** Returns whether outgoing packets must be encrypted, even if no provider is available. */
    public boolean encryptsOutgoing() {
        return slots[transmitSlot] != null;
    }

    /** Returns whether packets can be sent: encryption is off, or its provider is available. */
    public boolean canTransmit() {
        CryptoSlot slot = slots[transmitSlot];
        return slot == null || slot.isReady();
    }

    /** Returns the overhead of outgoing packets. While the provider is missing, it is the last known value. */
    public CryptoOverhead overhead() {
        CryptoSlot slot = slots[transmitSlot];
        return slot == null ? CryptoOverhead.NONE : slot.overhead();
    }

    /**
     * Encrypts consecutive packets into the target, starting at its position.
     *
     * @param packetBytes the length of each packet; the last one may be shorter
     * @return false if encryption failed, in which case nothing may be sent
     */
    public boolean encrypt(ByteBuffer plain, int packetBytes, ByteBuffer encrypted) {
        CryptoSlot slot = slots[transmitSlot];
        return slot != null && slot.encrypt(plain, packetBytes, encrypted);
    }

    /**
     * Decrypts a packet into {@code plain}, starting at its position. Tries the key of outgoing packets first, then the
     * other key. Returns false if neither fits.
     */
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

    /** Sets the available providers, highest ranking first. */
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
