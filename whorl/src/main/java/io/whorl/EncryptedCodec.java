package io.whorl;

import io.whorl.api.Codec;
import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.security.SecureRandom;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import javax.crypto.AEADBadTagException;
import javax.crypto.Cipher;
import javax.crypto.SecretKey;
import javax.crypto.spec.GCMParameterSpec;
import javax.crypto.spec.SecretKeySpec;

/**
 * Encrypts values with AES-256-GCM before they leave the application, so that they are unreadable on every disk, in backups and on the
 * network, and a changed byte is noticed. The keys of a bucket stay readable, since they say where an entry lies. This codec is
 * rejected for keys, parts of composite keys and elements of sets.
 *
 * <p>A value is not bound to its key or bucket. An attacker who can write to the cluster or its disks can copy an encrypted value to another
 * key, or put an older one back, and it decrypts without an error. If that matters, include the key in the value and compare it after reading.
 *
 * <p>To change the secret, first give all nodes the new one beside the old, then write with the new one. The old one is needed until every
 * value has been written again. A secret is good for 2³² values.
 *
 * <p>A value becomes 33 bytes longer: format (1), number of the secret (4), random bytes (12), and what was encrypted with its tag (16).
 *
 * @param <T> the type on the application's side
 */
public final class EncryptedCodec<T> implements Codec<T> {
    private static final byte FORMAT = 1;
    private static final int SECRET_BYTES = 32;
    private static final int NONCE_BYTES = 12;
    private static final int TAG_BITS = 128;
    private static final int HEADER = 1 + Integer.BYTES;
    private static final int LEAST = HEADER + NONCE_BYTES + TAG_BITS / Byte.SIZE;

    private final Codec<T> codec;
    private final int current;
    private final Map<Integer, SecretKey> secrets = new TreeMap<>();
    private final SecureRandom random = new SecureRandom();

    private EncryptedCodec(Codec<T> codec, int current, Map<Integer, byte[]> secrets) {
        this.codec = codec;
        this.current = current;
        secrets.forEach((number, secret) -> this.secrets.put(number, new SecretKeySpec(secret, "AES")));
    }

    /**
     * A codec for the values of a bucket.
     *
     * @param codec makes the bytes that are encrypted
     * @param current the number of the secret to write with
     * @param secrets all secrets that values may have been written with, 32 random bytes each, by numbers of your choice
     * @throws IllegalArgumentException if there is no secret of the current number, or one is not 32 bytes long
     */
    public static <T> EncryptedCodec<T> of(Codec<T> codec, int current, Map<Integer, byte[]> secrets) {
        Objects.requireNonNull(codec, "codec");
        if (!secrets.containsKey(current)) {
            throw new IllegalArgumentException("current was " + current
                    + "; expected the number of one of the secrets, " + new TreeMap<>(secrets).keySet());
        }
        secrets.forEach((number, secret) -> {
            if (secret.length != SECRET_BYTES) {
                throw new IllegalArgumentException("secret " + number + " has " + secret.length + " bytes; expected "
                        + SECRET_BYTES + " random ones, such as those of: openssl rand -base64 " + SECRET_BYTES);
            }
        });
        return new EncryptedCodec<>(codec, current, secrets);
    }

    @Override
    public byte[] encode(T value) {
        byte[] plain = codec.encode(value);
        byte[] nonce = new byte[NONCE_BYTES];
        random.nextBytes(nonce);
        ByteBuffer out = ByteBuffer.allocate(LEAST + plain.length);
        out.put(FORMAT).putInt(current).put(nonce);
        try {
            cipher(Cipher.ENCRYPT_MODE, current, out.array()).doFinal(ByteBuffer.wrap(plain), out);
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("this JDK cannot encrypt with AES-256-GCM", e);
        }
        return out.array();
    }

    @Override
    public T decode(byte[] bytes) {
        if (bytes.length < LEAST || bytes[0] != FORMAT) {
            throw new IllegalArgumentException("the value was not written by an EncryptedCodec; copy what was written"
                    + " without one into a new bucket");
        }
        int number = ByteBuffer.wrap(bytes).getInt(1);
        if (!secrets.containsKey(number)) {
            throw new IllegalArgumentException("the value was encrypted with secret " + number + ", and only "
                    + secrets.keySet() + " are known: give every node that one too");
        }
        try {
            int start = HEADER + NONCE_BYTES;
            return codec.decode(cipher(Cipher.DECRYPT_MODE, number, bytes).doFinal(bytes, start, bytes.length - start));
        } catch (AEADBadTagException e) {
            throw new IllegalArgumentException(
                    "the value was changed, or encrypted with another secret " + number + " than this one", e);
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("this JDK cannot decrypt AES-256-GCM", e);
        }
    }

    /** Returns false: every encryption uses a new random nonce. */
    @Override
    public boolean isDeterministic() {
        return false;
    }

    /** The header is protected too, though everybody may read it. */
    private Cipher cipher(int mode, int number, byte[] value) throws GeneralSecurityException {
        Cipher cipher = Cipher.getInstance("AES/GCM/NoPadding");
        cipher.init(mode, secrets.get(number), new GCMParameterSpec(TAG_BITS, value, HEADER, NONCE_BYTES));
        cipher.updateAAD(value, 0, HEADER);
        return cipher;
    }
}
