package org.kingcobra.bft.verify;

import static com.google.common.base.Preconditions.checkArgument;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import java.util.List;
import java.util.Optional;
import org.kingcobra.bft.CoreStatus;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.idempotency.IdempotencyService.ExecuteOnce;
import org.kingcobra.bft.idempotency.IdempotencyService.Outcome;
import org.kingcobra.bft.internal.bytes.BoundedProtoParser;
import org.kingcobra.bft.internal.message.Evidence;
import org.kingcobra.bft.internal.message.MessageCodec;
import org.kingcobra.bft.internal.request.BatchEntry;
import org.kingcobra.bft.internal.request.CoreRequests;
import org.kingcobra.bft.internal.request.CoseReceipt;
import org.kingcobra.bft.internal.request.Envelope;
import org.kingcobra.bft.internal.request.EnvelopeCheck;
import org.kingcobra.bft.internal.request.EvidenceCheck;
import org.kingcobra.bft.internal.request.MerkleTree;
import org.kingcobra.bft.internal.request.RequestedOperation;
import org.kingcobra.bft.internal.request.SignedReplies;
import org.kingcobra.bft.internal.request.UserRequest;
import org.kingcobra.bft.internal.util.wire.Attestation;
import org.kingcobra.bft.internal.util.wire.CoreCommandProto;
import org.kingcobra.bft.internal.util.wire.EnvelopeReply;
import org.kingcobra.bft.internal.util.wire.Leaf;
import org.kingcobra.bft.internal.util.wire.OperationResult;
import org.kingcobra.bft.internal.util.wire.SignedReply;
import org.kingcobra.bft.membership.Configuration;
import org.kingcobra.bft.membership.ConfigurationChain;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.Decoded;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.model.SignatureCheck;
import org.kingcobra.bft.schema.RecordCodec;
import org.kingcobra.bft.status.ReplicaFault;
import org.kingcobra.bft.verify.Proven.Culprit;
import org.kingcobra.bft.verify.Proven.Signers;

/** The checks of a {@link ProofFile}. Each one throws an {@link IllegalArgumentException} with the reason for a refusal. */
final class ProofCheck {
    private final ConfigurationChain chain;
    private final SignatureCheck signatures;
    private final OfflineVerifier verifier;

    private ProofCheck(ConfigurationChain chain, SignatureCheck signatures) {
        this.chain = chain;
        this.signatures = signatures;
        this.verifier = new OfflineVerifier(chain, signatures);
    }

    static Decoded<Proven> check(ProofFile file, ConfigurationChain trusted, SignatureCheck signatures) {
        try {
            ProofCheck check = new ProofCheck(longerChain(file, trusted, signatures), signatures);
            List<ByteString> parts = file.parts();
            return Decoded.valid(
                    switch (file.kind()) {
                        case RECEIPT -> check.receipt(parts);
                        case FAULTY_VOTES ->
                            new Proven.Faults(
                                    parts.stream().map(check::faultyVotes).toList());
                        case FAULTY_REPLY -> new Proven.Faults(List.of(check.faultyReply(parts)));
                    });
        } catch (IllegalArgumentException e) {
            return Decoded.invalid(String.valueOf(e.getMessage()));
        } catch (InvalidProtocolBufferException e) {
            return Decoded.invalid("a part of it is damaged: " + e.getMessage());
        }
    }

    /** The file's chain must verify from the genesis on, and agree with the trusted one as far as both reach. */
    private static ConfigurationChain longerChain(
            ProofFile file, ConfigurationChain trusted, SignatureCheck signatures) {
        checkArgument(
                file.group().equals(trusted.groupId()),
                "it belongs to group %s, not to group %s",
                file.group(),
                trusted.groupId());
        ConfigurationChain stated = trusted.genesisOnly();
        for (ByteString page : file.chain()) {
            stated = stated.extendedBy(page, signatures);
        }
        checkArgument(
                List.copyOf(stated.pages().values()).equals(file.chain()),
                "its chain of configurations is damaged, or a quorum has not signed it");
        long common = Math.min(stated.newest().number(), trusted.newest().number());
        for (long number = 1; number <= common; number++) {
            checkArgument(
                    stated.numbered(number).equals(trusted.numbered(number)),
                    "its configuration %s is not the group's: retired keys may have signed it",
                    number);
        }
        return stated.newest().number() > common ? stated : trusted;
    }

    private Proven receipt(List<ByteString> parts) throws InvalidProtocolBufferException {
        checkArgument(parts.size() > 2, "expected a request, an entry and signatures");
        BatchEntry entry = BatchEntry.decode(parts.get(1));
        checkArgument(entry.group().equals(chain.groupId().bytes()), "its entry belongs to another group");
        checkArgument(entry.sequence() >= 1, "its entry belongs to no batch");
        List<CoseReceipt> receipts = parts.subList(2, parts.size()).stream()
                .map(part -> CoseReceipt.decode(part, entry.group()))
                .toList();
        Signers signers = signers(receipts.stream().map(CoseReceipt::signer).toList());
        Attestation batch = signedBatch(receipts.getFirst(), parts.get(1));
        checkArgument(batch.getSequence() == entry.sequence(), "its entry and its signatures name different batches");
        for (CoseReceipt receipt : receipts.subList(1, receipts.size())) {
            checkArgument(signedBatch(receipt, parts.get(1)).equals(batch), "its signers disagree about the batch");
        }
        checkArgument(
                entry.request().equals(Digest.of(parts.get(0)).bytes()),
                "its request is not the one that the replicas executed");
        Envelope envelope = new EnvelopeCheck(chain.groupId(), signatures)
                .check(parts.get(0))
                .match(valid -> valid, reason -> {
                    throw new IllegalArgumentException("its request is invalid: " + reason);
                });
        Reply reply = reply(envelope, entry.leaf());
        RequestedOperation sent = envelope.operations().getFirst();
        Optional<UserRequest> user = UserRequest.verify(chain.groupId(), envelope.client(), sent, signatures)
                .filter(_ -> !UserRequest.refusesDelivery(reply));
        RequestedOperation asked = user.map(UserRequest::operation).orElse(sent);
        Optional<RequestedOperation> query = query(asked);
        Proven.Answered claim = unwrapped(new Proven.Answered(
                user.map(UserRequest::id).orElse(envelope.operationId(0)),
                Optional.of(Leaf.parseFrom(entry.leaf()).getReply().getParty()).filter(party -> !party.isEmpty()),
                query.orElse(asked).service(),
                query.orElse(asked).payload(),
                query.isPresent(),
                reply,
                entry.sequence(),
                entry.agreedTimeMicros(),
                Optional.empty(),
                batch.getHistory().isEmpty() ? chain.groupId() : new Digest(batch.getHistory()),
                signers));
        return signers.sufficeIn(chain.newest()) ? claim : new Proven.NeedsRetiredKeys(claim);
    }

    /** The command within a request id, with its outcome. The group gives an outcome only to the command that produced it. */
    private static Proven.Answered unwrapped(Proven.Answered outer) {
        Optional<ExecuteOnce> once = outer.isQuery() ? Optional.empty() : outer.request(ExecuteOnce.class);
        Optional<Outcome> outcome = outer.reply().isDone()
                ? once.flatMap(_ ->
                        RecordCodec.of(Outcome.class).tryDecode(outer.reply().result()))
                : Optional.of(new Outcome(outer.reply(), false, outer.sequence(), outer.agreedTimeMicros()));
        if (once.isEmpty() || outcome.isEmpty()) {
            return outer;
        }
        return new Proven.Answered(
                outer.operation(),
                outer.party(),
                once.get().service(),
                once.get().payload(),
                /* isQuery= */ false,
                outcome.get().reply(),
                outer.sequence(),
                outcome.get().agreedTimeMicros(),
                Optional.of(new Proven.UnderId(
                        once.get().id(),
                        once.get().note(),
                        outcome.get().isFinal(),
                        outcome.get().sequence())),
                outer.historyId(),
                outer.signers());
    }

    /** The fields that a receipt's signer has signed, with the root that its path leads to. */
    private Attestation signedBatch(CoseReceipt receipt, ByteString entry) {
        String signer = receipt.signer().abbreviated();
        Digest root = MerkleTree.rootOfEncoded(
                        entry, receipt.leafIndex(), receipt.batch().getLeafCount(), receipt.path())
                .orElseThrow(() -> new IllegalArgumentException("the path of key " + signer + " fits no tree"));
        Attestation batch = receipt.batch().toBuilder().setRoot(root.bytes()).build();
        checkArgument(
                signatures.verify(
                        receipt.signer(), CoseReceipt.signedBytes(receipt.signer(), batch), receipt.signature()),
                "the signature of key %s does not cover this entry",
                signer);
        return batch;
    }

    private static Reply reply(Envelope envelope, ByteString leaf) throws InvalidProtocolBufferException {
        EnvelopeReply answer =
                BoundedProtoParser.parse(Leaf.getDefaultInstance(), leaf).getReply();
        checkArgument(
                envelope.operations().size() == 1 && answer.getResultsCount() == 1,
                "expected one request with one result");
        OperationResult result = answer.getResults(0);
        Reply reply = new Reply(result.getEffective(), result.getStatus(), result.getResult());
        checkArgument(!reply.is(CoreStatus.AHEAD), "its batch had no capacity for the request, and did not execute it");
        return reply;
    }

    /** The query within an ordered read. */
    private static Optional<RequestedOperation> query(RequestedOperation asked) {
        // The group has answered these bytes, so malformed ones are shown as they are.
        return Optional.of(asked)
                .filter(sent -> sent.service() == CoreRequests.TAG)
                .flatMap(core -> BoundedProtoParser.tryParse(CoreCommandProto.getDefaultInstance(), core.payload()))
                .filter(CoreCommandProto::hasRead)
                .map(CoreCommandProto::getRead)
                .map(read -> new RequestedOperation(read.getService(), read.getQuery()));
    }

    /** Finds the newest configuration in which all these keys vote and are a quorum. */
    private Signers signers(List<ClientId> keys) {
        checkArgument(keys.stream().distinct().count() == keys.size(), "it counts one signer twice");
        List<Configuration> candidates = chain.newestFirst()
                .filter(known -> keys.stream().allMatch(key -> known.votes(known.replicaIdOf(key))))
                .toList();
        checkArgument(!candidates.isEmpty(), "its signers are not the voters of any one configuration of the group");
        Configuration configuration = candidates.stream()
                .filter(known -> keys.size() >= known.size().quorum())
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException(
                        "it needs " + candidates.getFirst().size().quorum() + " signers, and has " + keys.size()));
        Configuration newest = chain.newest();
        return new Signers(
                configuration,
                keys,
                keys.stream()
                        .filter(key -> !newest.votes(newest.replicaIdOf(key)))
                        .toList());
    }

    private Culprit faultyVotes(ByteString part) {
        ClientId key = verifier.convicted(part)
                .orElseThrow(() -> new IllegalArgumentException(
                        "its votes are damaged, are not signed by a replica of the group, or break no rule"));
        Evidence evidence = MessageCodec.decodeEvidence(part).orElseThrow();
        ReplicaFault.Kind kind = EvidenceCheck.kindOf(evidence);
        return new Culprit(
                chain.replicaKey(key).orElseThrow(), kind, evidence.slot().sequence());
    }

    /** Other replicas' replies prove nothing against a well-formed one: a retired key and one faulty voter could sign them. */
    private Culprit faultyReply(List<ByteString> parts) throws InvalidProtocolBufferException {
        checkArgument(parts.size() == 1, "expected one reply, got %s", parts.size());
        ByteString accused = parts.get(0);
        Attestation claim = attestation(accused);
        ClientId key = verifier.signer(accused)
                .orElseThrow(
                        () -> new IllegalArgumentException("no replica of the group has signed the accused reply"));
        checkArgument(
                verifier.signerOfNonsense(accused).isPresent(),
                "the accused reply is well-formed, so only the group's record can convict it");
        return new Culprit(chain.replicaKey(key).orElseThrow(), ReplicaFault.Kind.SIGNED_NONSENSE, claim.getSequence());
    }

    private static Attestation attestation(ByteString signedReply) throws InvalidProtocolBufferException {
        return SignedReplies.attestationOf(BoundedProtoParser.parse(SignedReply.getDefaultInstance(), signedReply));
    }
}
