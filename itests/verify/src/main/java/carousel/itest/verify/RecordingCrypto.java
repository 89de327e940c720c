package carousel.itest.verify;

import carousel.api.crypto.CryptoProvider;
import carousel.api.crypto.CryptoSettings;
import carousel.api.crypto.PacketCrypto;
import carousel.itest.verify.network.Providers;
import carousel.knet.internal.crypto.CryptoOverhead;
import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import javax.crypto.Cipher;
import javax.crypto.spec.SecretKeySpec;
import org.jspecify.annotations.Nullable;

/** Decrypts and encrypts the packets of one recording with every crypto model that supports its ciphers. */
final class RecordingCrypto {
    private static final int MAX_PACKET_BYTES = 65_562;
    private static final int SALT_BYTES = 16;

    /** Providers with a preset random source, used only to re-encrypt recorded packets. */
    private static final List<CryptoProvider> FIXED_SALT_PROVIDERS =
            PresetRandom.make(() -> withCounterMode(new Providers().cryptos()));

    private record Opener(CryptoProvider fixedSalt, PacketCrypto crypto) {}

    private final SortedMap<Integer, CryptoSettings> slots;
    private final Map<Integer, List<Opener>> openers = new TreeMap<>();
    private final ByteBuffer work = ByteBuffer.allocate(MAX_PACKET_BYTES + 1024);

    /** {@link Mismatch} when no model has the cipher and hash of a slot. */
    RecordingCrypto(SortedMap<Integer, CryptoSettings> slots) {
        this.slots = slots;
        slots.forEach((number, settings) -> {
            List<Opener> capable = new ArrayList<>();
            for (CryptoProvider provider : FIXED_SALT_PROVIDERS) {
                Opener opener = opener(provider, settings);
                if (opener != null) {
                    capable.add(opener);
                }
            }
            if (capable.isEmpty()) {
                throw new Mismatch(Mismatch.WHOLE_FILE, "no crypto provider supports " + settings);
            }
            openers.put(number, capable);
        });
    }

    /** Null when the model does not have the cipher or the hash. */
    private static @Nullable Opener opener(CryptoProvider provider, CryptoSettings settings) {
        try {
            return new Opener(provider, provider.newPacketCrypto(settings));
        } catch (IllegalArgumentException e) {
            return null;
        }
    }

    static List<CryptoProvider> withCounterMode(List<CryptoProvider> cryptos) {
        List<CryptoProvider> all = new ArrayList<>(cryptos);
        all.add(new CounterModeCrypto());
        return List.copyOf(all);
    }

    boolean isEmpty() {
        return slots.isEmpty();
    }

    /** Returns the overhead of a slot. Slot 0 is unencrypted. */
    CryptoOverhead overhead(int slot) {
        if (slot == 0) {
            return CryptoOverhead.NONE;
        }
        PacketCrypto crypto = openers(slot).get(0).crypto();
        return new CryptoOverhead(crypto.saltBytes(), crypto.hashBytes(), crypto.blockBytes());
    }

    /** Returns the slot that decrypts a packet with every model, or 0 if none does. */
    int slotOf(byte[] sealed) {
        for (int slot : slots.keySet()) {
            if (open(Mismatch.WHOLE_FILE, slot, sealed) != null) {
                return slot;
            }
        }
        return 0;
    }

    /** The plain packet, null when it is not authentic; {@link Mismatch} when models disagree. */
    byte @Nullable [] open(int datagram, int slot, byte[] sealed) {
        if (slot == 0) {
            return sealed;
        }
        byte @Nullable [] first = null;
        boolean isFirst = true;
        for (Opener opener : openers(slot)) {
            work.clear();
            boolean isDecrypted = opener.crypto().open(ByteBuffer.wrap(sealed), work);
            byte @Nullable [] plain = isDecrypted ? Arrays.copyOf(work.array(), work.position()) : null;
            if (!isFirst && !Arrays.equals(first, plain)) {
                throw new Mismatch(
                        datagram,
                        "the crypto models disagree: " + opener.fixedSalt().model() + " decrypts it differently");
            }
            first = plain;
            isFirst = false;
        }
        return first;
    }

    /** Encrypts a packet with a new salt. */
    byte[] seal(int slot, byte[] plain) {
        if (slot == 0) {
            return plain;
        }
        work.clear();
        openers(slot).get(0).crypto().seal(ByteBuffer.wrap(plain), work);
        return Arrays.copyOf(work.array(), work.position());
    }

    /**
     * Encrypts a packet with each model, using a recorded salt.
     *
     * @param recorded the encrypted packet, or a prefix of it that contains the salt
     * @return one packet for each model
     */
    List<byte[]> reencrypt(int datagram, int slot, byte[] plain, byte[] recorded) {
        List<byte[]> sealed = new ArrayList<>();
        CryptoSettings settings = settings(slot);
        for (Opener opener : openers(slot)) {
            if (opener.crypto().saltBytes() == 0) {
                work.clear();
                opener.crypto().seal(ByteBuffer.wrap(plain), work);
                sealed.add(Arrays.copyOf(work.array(), work.position()));
                continue;
            }
            byte[] salt = Arrays.copyOf(recorded, SALT_BYTES);
            // a model may take its salt from the source as it is, or encrypt it first
            byte @Nullable [] result = sealWith(opener.fixedSalt(), settings, salt, salt, plain);
            if (result == null) {
                result = sealWith(opener.fixedSalt(), settings, decrypted(settings, salt), salt, plain);
            }
            if (result == null) {
                throw new Mismatch(
                        datagram, "crypto model " + opener.fixedSalt().model() + " did not use the recorded salt");
            }
            sealed.add(result);
        }
        return sealed;
    }

    private byte @Nullable [] sealWith(
            CryptoProvider provider, CryptoSettings settings, byte[] random, byte[] wantedSalt, byte[] plain) {
        PresetRandom.preset(random);
        work.clear();
        try (PacketCrypto crypto = provider.newPacketCrypto(settings)) {
            crypto.seal(ByteBuffer.wrap(plain), work);
        }
        byte[] sealed = Arrays.copyOf(work.array(), work.position());
        return Arrays.equals(sealed, 0, SALT_BYTES, wantedSalt, 0, SALT_BYTES) ? sealed : null;
    }

    private static byte[] decrypted(CryptoSettings settings, byte[] block) {
        int keyBytes = CounterModeCrypto.aesKeyBytes(settings.cipher());
        try {
            Cipher cipher = Cipher.getInstance("AES/ECB/NoPadding");
            cipher.init(Cipher.DECRYPT_MODE, new SecretKeySpec(settings.key(), 0, keyBytes, "AES"));
            return cipher.doFinal(block);
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("AES failed to encrypt a block.", e);
        }
    }

    private CryptoSettings settings(int slot) {
        CryptoSettings settings = slots.get(slot);
        if (settings == null) {
            throw new Mismatch(Mismatch.WHOLE_FILE, "the recording does not define crypto slot " + slot);
        }
        return settings;
    }

    private List<Opener> openers(int slot) {
        List<Opener> capable = openers.get(slot);
        if (capable == null) {
            throw new Mismatch(Mismatch.WHOLE_FILE, "the recording does not define crypto slot " + slot);
        }
        return capable;
    }
}
