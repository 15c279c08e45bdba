package org.kingcobra.arbiter;

import static com.google.common.base.Preconditions.checkArgument;

import com.google.protobuf.ByteString;
import java.util.Optional;
import org.kingcobra.arbiter.tally.ArbiterVote;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.Digest;

/**
 * An arbiter as a program: for an open case, the command to send next. Pure, and the same answer however often it is
 * asked: nonces and salts are derived from the secret and the case, so a crash loses nothing.
 *
 * @param secret at least {@link Seals#SECRET_BYTES} bytes that nobody else knows
 */
public record ArbiterProgram(ClientId self, ByteString secret, Strategy strategy) {
    private static final ByteString NONCE = ByteString.copyFromUtf8("contribution");
    private static final ByteString SALT = ByteString.copyFromUtf8("vote");

    public ArbiterProgram {
        checkArgument(
                secret.size() >= Seals.SECRET_BYTES,
                "expected a secret of at least %s bytes, got %s",
                Seals.SECRET_BYTES,
                secret.size());
    }

    /** How an arbiter votes on a file; must give the same vote whenever asked about the same file. */
    public interface Strategy {
        ArbiterVote vote(CaseFile file);

        /** Follows the evidence: see {@link HonestStrategy}. */
        Strategy HONEST = new HonestStrategy();

        /** Convicts everybody. */
        Strategy ALWAYS_GUILTY = file -> ArbiterVote.GUILTY;

        /** Acquits everybody. */
        Strategy ALWAYS_INNOCENT = file -> ArbiterVote.INNOCENT;
    }

    /** The payload of the arbiter's next command; empty if none is due. */
    public Optional<ByteString> next(OpenCase open) {
        if (open.file().isParty(self)) {
            return Optional.empty();
        }
        return switch (open.stage()) {
            case GATHERING -> Optional.empty();
            case SEALING_CONTRIBUTIONS ->
                Optional.of(ArbiterCommands.sealContribution(
                        open.id(), Seals.contribution(open.digest(), self, derived(open, NONCE))));
            case OPENING_CONTRIBUTIONS ->
                Optional.of(ArbiterCommands.openContribution(open.id(), derived(open, NONCE)));
            case SEALING_VOTES ->
                onPanel(open)
                        .map(drawn -> ArbiterCommands.sealVote(
                                drawn.id(),
                                Seals.vote(drawn.digest(), self, strategy.vote(drawn.file()), derived(drawn, SALT))));
            case OPENING_VOTES ->
                onPanel(open)
                        .map(drawn -> ArbiterCommands.openVote(
                                drawn.id(), strategy.vote(drawn.file()), derived(drawn, SALT)));
        };
    }

    private Optional<OpenCase> onPanel(OpenCase open) {
        return open.panel().contains(self) ? Optional.of(open) : Optional.empty();
    }

    private ByteString derived(OpenCase open, ByteString purpose) {
        return Digest.hasher()
                .addSized(secret)
                .addSized(purpose)
                .add(self.key())
                .add(open.digest())
                .digest()
                .bytes();
    }

    /** The secret stays out of logs. */
    @Override
    public String toString() {
        return "arbiter " + self.abbreviated();
    }

    /**
     * Follows what can be checked and gives the benefit of the doubt: words alone, a gap in a disputed coin's trail, evidence on
     * both sides, or a single statistical alarm leave a case undecided. Less evidence for the accusation never makes its vote worse
     * for the accused.
     */
    static final class HonestStrategy implements ArbiterProgram.Strategy {
        @Override
        public ArbiterVote vote(CaseFile file) {
            if (file.exhibits().stream().anyMatch(exhibit -> exhibit.finding().isProof())) {
                return ArbiterVote.GUILTY;
            }
            boolean corroborated = file.speaksForTheAccusation();
            boolean refuted = file.count(Finding.REFUTES) > 0;
            if (refuted && !corroborated) {
                return ArbiterVote.INNOCENT;
            }
            return corroborated && !refuted && file.trailIsComplete() ? ArbiterVote.GUILTY : ArbiterVote.INSUFFICIENT;
        }
    }
}
