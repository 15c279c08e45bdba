package org.kingcobra.sim.internal.group;

import com.google.protobuf.ByteString;
import java.nio.ByteBuffer;
import java.util.Optional;
import org.kingcobra.bft.RequestedOperation;
import org.kingcobra.bft.internal.message.Batch;
import org.kingcobra.bft.internal.message.Certificate;
import org.kingcobra.bft.internal.message.Message;
import org.kingcobra.bft.internal.message.Message.SignedStopData;
import org.kingcobra.bft.internal.message.MessageCodec;
import org.kingcobra.bft.internal.message.ReadMark;
import org.kingcobra.bft.internal.message.Slot;
import org.kingcobra.bft.internal.message.Vote;
import org.kingcobra.bft.internal.transfer.Manifest;
import org.kingcobra.bft.internal.transfer.TransferMessage;
import org.kingcobra.bft.internal.wire.SignedReply;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.sim.internal.kernel.SimMessage;

/**
 * A hash of eight bytes over a message's type and contents, equal on every JVM. It is cheap enough for each message,
 * and gives no protection against deliberate collisions.
 */
final class Fingerprint {
    private static final long MULTIPLIER = 0x9E3779B97F4A7C15L;

    private Optional<SimMessage> latest = Optional.empty();
    private long mixed;

    /** The hash of a message. A broadcast is hashed only once. It is not thread-safe. */
    long of(SimMessage message) {
        if (latest.isEmpty() || latest.get() != message) {
            latest = Optional.of(message);
            read(message);
        }
        return mixed;
    }

    private void read(SimMessage message) {
        mixed = 0;
        if (message instanceof SimMessage.Ordering ordering) {
            read(ordering.message());
        } else if (message instanceof SimMessage.Transfer transfer) {
            read(transfer.message());
        } else if (message instanceof SimMessage.Request request) {
            mix(1).mix(request.bytes());
        } else if (message instanceof SimMessage.Answer answer) {
            mix(2).mix(answer.reply());
        } else if (message instanceof SimMessage.Hint leader) {
            mix(-1).mix(leader.hint().membership())
                    .mix(leader.hint().regency())
                    .mix(leader.hint().leader());
        } else if (message instanceof SimMessage.Refusal refusal) {
            mix(0).mix(refusal.bytes()).mix(refusal.busy().firstOperation());
        } else if (message instanceof SimMessage.Spent spent) {
            mix(-2).mix(spent.bytes()).mix(spent.notice().envelope().firstOperation());
        } else if (message instanceof SimMessage.Read read) {
            mix(3).mix(read.number())
                    .mix(read.minimum())
                    .mix(read.operation().map(RequestedOperation::service).orElse(-1));
            mix(read.bytes());
        } else if (message instanceof SimMessage.ReadAnswer response) {
            ReadMark mark = response.answer().mark();
            mix(4).mix(response.number())
                    .mix(mark.membership())
                    .mix(mark.accepted())
                    .mix(mark.executed());
            mix(response.answer().isFinal() ? 1 : 0);
            response.answer().result().ifPresent(this::mix);
        }
    }

    private Fingerprint mix(long number) {
        long next = (mixed ^ number) * MULTIPLIER;
        mixed = next ^ (next >>> Integer.SIZE);
        return this;
    }

    private Fingerprint mix(ByteString bytes) {
        mix(bytes.size());
        ByteBuffer left = bytes.asReadOnlyByteBuffer();
        while (left.remaining() >= Long.BYTES) {
            mix(left.getLong());
        }
        while (left.hasRemaining()) {
            mix(left.get());
        }
        return this;
    }

    private Fingerprint mix(Digest digest) {
        return mix(beginning(digest));
    }

    /** The first eight bytes of a digest. */
    static long beginning(Digest digest) {
        return digest.bytes().asReadOnlyByteBuffer().getLong();
    }

    private Fingerprint mix(Slot slot) {
        return mix(slot.membership()).mix(slot.regency()).mix(slot.sequence());
    }

    private Fingerprint mix(Vote vote) {
        return mix(vote.kind().name().hashCode())
                .mix(vote.slot())
                .mix(vote.digest())
                .mix(vote.replica())
                .mix(vote.signature());
    }

    private Fingerprint mix(SignedStopData data) {
        return mix(data.vote()).mix(data.body());
    }

    private Fingerprint mix(Certificate certificate) {
        mix(certificate.kind().name().hashCode()).mix(certificate.slot()).mix(certificate.digest());
        certificate.signatures().forEach((replica, signature) -> mix(replica).mix(signature));
        return this;
    }

    private Fingerprint mix(Batch batch) {
        return mix(batch.digest());
    }

    private void mix(SignedReply reply) {
        mix(reply.getAttestation()).mix(reply.getSignature()).mix(reply.getLeaf());
        mix(reply.getLeafIndex()).mix(reply.getRequest());
        reply.getPathList().forEach(this::mix);
    }

    private void read(Message message) {
        if (message instanceof Message.Propose propose) {
            mix(5).mix(propose.vote()).mix(propose.batch());
        } else if (message instanceof Message.ProposeDigests propose) {
            mix(-5).mix(propose.vote());
            propose.envelopes().forEach(this::mix);
        } else if (message instanceof Message.VoteMessage vote) {
            mix(6).mix(vote.vote());
        } else if (message instanceof Message.Stop stop) {
            mix(7).mix(stop.vote());
        } else if (message instanceof Message.StopData stopData) {
            mix(8).mix(stopData.data());
        } else if (message instanceof Message.Sync sync) {
            mix(9).mix(sync.vote());
            sync.proofs().forEach(this::mix);
        } else if (message instanceof Message.Checkpoint checkpoint) {
            mix(10).mix(checkpoint.vote());
        } else if (message instanceof Message.Ping ping) {
            mix(50).mix(ping.executed());
        } else if (message instanceof Message.Pong) {
            mix(51);
        } else if (message instanceof Message.Probe probe) {
            mix(60).mix(probe.sentMicros());
        } else if (message instanceof Message.Echo echo) {
            mix(61).mix(echo.sentMicros());
        } else if (message instanceof Message.Have || message instanceof Message.Want) {
            mix(62).mix(MessageCodec.encode(message));
        } else if (message instanceof Message.Suspect suspect) {
            mix(52).mix(suspect.membership()).mix(suspect.regency());
        } else if (message instanceof Message.Status status) {
            mix(11).mix(status.membership()).mix(status.regency()).mix(status.synced() ? 1 : 0);
            mix(status.stopped()).mix(status.executed()).mix(status.stable() + (status.deferred() << Integer.SIZE));
        } else if (message instanceof Message.Forward forward) {
            mix(12).mix(forward.envelope());
        } else if (message instanceof Message.FetchBatch fetch) {
            mix(13).mix(fetch.sequence()).mix(fetch.digest());
        } else if (message instanceof Message.FoundBatch found) {
            mix(14).mix(found.sequence()).mix(found.batch());
        } else if (message instanceof Message.Decided decided) {
            mix(15).mix(decided.certificate()).mix(decided.batch());
        } else if (message instanceof Message.StableCheckpoint stable) {
            mix(16).mix(stable.certificate());
        } else {
            throw new IllegalArgumentException("unknown message: " + message);
        }
    }

    private void read(TransferMessage message) {
        if (message instanceof TransferMessage.AskCheckpoint) {
            mix(17);
        } else if (message instanceof TransferMessage.NewestCheckpoint newest) {
            mix(18);
            newest.certificate().ifPresent(this::mix);
        } else if (message instanceof TransferMessage.AskManifest ask) {
            mix(19).mix(ask.sequence());
        } else if (message instanceof TransferMessage.FoundManifest found) {
            Manifest manifest = found.manifest();
            mix(20).mix(found.sequence()).mix(manifest.summary()).mix(manifest.pages());
            manifest.digests().forEach(this::mix);
        } else if (message instanceof TransferMessage.AskChunk ask) {
            mix(21).mix(ask.sequence()).mix(ask.index());
        } else if (message instanceof TransferMessage.FoundChunk found) {
            mix(22).mix(found.sequence()).mix(found.index()).mix(found.bytes());
        } else if (message instanceof TransferMessage.AskFile ask) {
            mix(40).mix(ask.root());
        } else if (message instanceof TransferMessage.FoundFile found) {
            mix(41).mix(found.root()).mix(found.bytes());
        } else if (message instanceof TransferMessage.AskLinks ask) {
            mix(71).mix(ask.known());
        } else if (message instanceof TransferMessage.FoundLinks found) {
            mix(72).mix(found.page());
        } else if (message instanceof TransferMessage.Gone gone) {
            mix(23).mix(gone.sequence());
        } else {
            throw new IllegalArgumentException("unknown message: " + message);
        }
    }
}
