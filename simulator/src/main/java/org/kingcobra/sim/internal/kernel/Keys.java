package org.kingcobra.sim.internal.kernel;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.kingcobra.bft.Identities;
import org.kingcobra.bft.crypto.Ed25519;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.model.Identity;
import org.kingcobra.bft.model.SignatureCheck;
import org.kingcobra.sim.random.RandomStream;

/** Creates the keys of a run, and verifies their signatures. */
public interface Keys extends SignatureCheck {
    /** A new identity; equal names give different ones. */
    Identity identity(String name);

    /** An identity with the public key of a real one, whose signatures are of this run's kind. */
    Identity known(Identity real);

    /** The Ed25519 keys of production, derived from a seed. Their signatures are slow, and equal in every run. */
    final class RealKeys implements Keys {
        private record Claim(ClientId signer, ByteString message, ByteString signature) {}

        /** Verification is a pure function, so one result serves all simulated nodes. Never iterated. */
        private final Map<Claim, Boolean> verified = new HashMap<>();

        private final RandomStream random;
        private final Ed25519 signatures = Ed25519.fastest();

        public RealKeys(RandomStream random) {
            this.random = random;
        }

        @Override
        public Identity identity(String name) {
            return Identities.fromSeed(Digest.hasher()
                    .addSized(ByteString.copyFromUtf8(name))
                    .add(random.nextLong())
                    .digest()
                    .bytes());
        }

        @Override
        public Identity known(Identity real) {
            return real;
        }

        @Override
        public boolean verify(ClientId signer, ByteString message, ByteString signature) {
            return verified.computeIfAbsent(
                    new Claim(signer, message, signature), _ -> signatures.verify(signer, message, signature));
        }
    }

    /**
     * Simulated signatures, a thousand times as fast as real ones. Only the holder of an {@link Identity} can sign with
     * it. They cannot be forged because no simulated program can read another's secret.
     */
    final class SimKeys implements Keys {
        private static final int SIGNATURE_BYTES = 64;

        private final HashMap<ClientId, Long> secrets = new HashMap<>(); // never iterated
        private final RandomStream random;

        /** The holder of a real key may also sign with that, as for its consent to a permit. */
        private final Set<ClientId> realKeys = new TreeSet<>();

        private final RealKeys realSignatures;

        public SimKeys(RandomStream random) {
            this.random = random;
            this.realSignatures = new RealKeys(random);
        }

        @Override
        public Identity identity(String name) {
            long secret = random.nextLong();
            ClientId id = new ClientId(Digest.hasher()
                    .addSized(ByteString.copyFromUtf8(name))
                    .add(secret)
                    .digest()
                    .bytes());
            return known(id, secret);
        }

        @Override
        public Identity known(Identity real) {
            realKeys.add(real.id());
            return known(real.id(), random.nextLong());
        }

        private Identity known(ClientId id, long secret) {
            secrets.put(id, secret);
            return new SimIdentity(id, secret);
        }

        @Override
        public boolean verify(ClientId signer, ByteString message, ByteString signature) {
            Long secret = secrets.get(signer);
            return (secret != null && signature.equals(signature(secret, condensed(message))))
                    || (realKeys.contains(signer) && realSignatures.verify(signer, message, signature));
        }

        /** Most messages are digests already. The length keeps any other message apart from its own digest. */
        private static Digest condensed(ByteString message) {
            return message.size() == Digest.BYTES
                    ? new Digest(message)
                    : Digest.hasher().addSized(message).digest();
        }

        private static ByteString signature(long secret, Digest digest) {
            ByteBuffer words = digest.bytes().asReadOnlyByteBuffer();
            ByteBuffer signature = ByteBuffer.allocate(SIGNATURE_BYTES);
            long mixed = secret;
            while (words.hasRemaining()) {
                mixed = mix(mixed ^ words.getLong());
                signature.putLong(mixed);
            }
            return UnsafeByteOperations.unsafeWrap(signature.array());
        }

        private static long mix(long word) {
            long mixed = (word ^ (word >>> 30)) * 0xBF58476D1CE4E5B9L;
            mixed = (mixed ^ (mixed >>> 27)) * 0x94D049BB133111EBL;
            return mixed ^ (mixed >>> 31);
        }

        private record SimIdentity(ClientId id, long secret) implements Identity {
            @Override
            public ByteString sign(ByteString message) {
                return signature(secret, condensed(message));
            }

            @Override
            public String toString() {
                return id.toString();
            }
        }
    }
}
