package org.kingcobra.mac;

import static com.google.common.base.Preconditions.checkArgument;

import com.google.common.primitives.Longs;
import com.google.protobuf.ByteString;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.mac.LedgerCommands.Mint;

/**
 * An optional policy that limits the rate of minting by requiring a proof of work for each new coin.
 *
 * <p>The mint, which issues the coins, must find a nonce whose SHA-256 digest begins with a given number of hexadecimal
 * {@code f} digits. The digest also covers the group, the total minted value and the denomination, as in Hashcash (Back,
 * 2002). The work plays no role in consensus, and the mint's key must still authorize every coin.
 *
 * <p>The number of attempts is geometrically distributed, with a mean of 16^digits.
 *
 * @param digits 0 to {@value #DIGITS_MAX}
 */
public record ProofOfWork(int digits) {
    public static final int DIGITS_MAX = 12;

    /** Demands no work. */
    public static final ProofOfWork NONE = new ProofOfWork(0);

    private static final ByteString DOMAIN = ByteString.copyFromUtf8("kingcobra proof of work 1");
    private static final int DIGIT_BITS = 4;

    /**
     * Checks the values.
     *
     * @throws IllegalArgumentException unless the digits are from 0 to {@value #DIGITS_MAX}
     */
    public ProofOfWork {
        checkArgument(digits >= 0 && digits <= DIGITS_MAX, "expected 0 to %s digits, got %s", DIGITS_MAX, digits);
    }

    /**
     * Searches for a coin's smallest valid nonce from 1, which is also the number of attempts.
     *
     * @param minted the {@link Supply#minted} before this coin. Unlike the next serial number, only the mint changes it
     */
    public long solve(Digest group, long minted, long denomination) {
        Puzzle puzzle = new Puzzle(group, minted, denomination);
        long nonce = 1;
        while (puzzle.digits(nonce) < digits) {
            nonce++;
        }
        return nonce;
    }

    /**
     * Does the work for 1 to {@value Ledger#COINS_MAX} coins and returns the mint's command.
     *
     * @param minted must be the ledger's {@link Supply#minted} when the command executes
     * @throws IllegalArgumentException if the count is out of range
     */
    public Mint mintCommand(Digest group, long minted, long denomination, int count, ClientId receiver) {
        checkArgument(
                count >= 1 && count <= Ledger.COINS_MAX, "expected 1 to %s coins, got %s", Ledger.COINS_MAX, count);
        ByteBuffer nonces = ByteBuffer.allocate(count * Long.BYTES);
        for (int i = 0; i < count; i++) {
            nonces.putLong(solve(group, minted + i * denomination, denomination));
        }
        return new Mint(denomination, count, receiver, 0, ByteString.copyFrom(nonces.flip()));
    }

    boolean isProved(Mint mint, Digest group, long minted) {
        if (mint.nonces().size() != mint.count() * Long.BYTES) {
            return false;
        }
        ByteBuffer nonces = mint.nonces().asReadOnlyByteBuffer();
        for (int i = 0; i < mint.count(); i++) {
            if (new Puzzle(group, minted + i * mint.denomination(), mint.denomination()).digits(nonces.getLong())
                    < digits) {
                return false;
            }
        }
        return true;
    }

    /** The search space of one coin. */
    private static final class Puzzle {
        private final MessageDigest sha256 = Digest.newSha256();
        private final ByteBuffer input = ByteBuffer.allocate(Digest.BYTES + Long.BYTES);

        Puzzle(Digest group, long minted, long denomination) {
            Digest.hasher()
                    .addSized(DOMAIN)
                    .add(group)
                    .add(minted)
                    .add(denomination)
                    .digest()
                    .bytes()
                    .copyTo(input);
        }

        int digits(long nonce) {
            input.putLong(Digest.BYTES, nonce);
            sha256.update(input.rewind());
            return Long.numberOfLeadingZeros(~Longs.fromByteArray(sha256.digest())) / DIGIT_BITS;
        }
    }
}
