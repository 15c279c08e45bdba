package org.kingcobra.bft.internal.runtime.embedded;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.kingcobra.bft.internal.request.UntypedClient.untyped;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.kingcobra.bft.Client;
import org.kingcobra.bft.ClientOptions;
import org.kingcobra.bft.GroupOptions;
import org.kingcobra.bft.Identities;
import org.kingcobra.bft.ReplicaGroup;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.authority.AuthorityCommands;
import org.kingcobra.bft.internal.request.SignedReplies;
import org.kingcobra.bft.internal.runtime.Links;
import org.kingcobra.bft.internal.util.wire.Attestation;
import org.kingcobra.bft.internal.util.wire.Leaf;
import org.kingcobra.bft.internal.util.wire.SignedReply;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.model.Identity;
import org.kingcobra.bft.status.ReplicaFault;

/** Replicas answer a read falsely, and before the correct ones. Their answer is ignored, or it convicts them. */
@Tag("full")
class FalseAnswerFormsTest {
    private static final ByteString FALSE_RESULT = ByteString.copyFromUtf8("false");
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    enum Form {
        TRUE_BATCH(true, true),
        EARLIER_BATCH(true, true),
        FUTURE_BATCH(true, true),
        NO_BATCH(false, true),
        OTHER_HISTORY(false, false),
        UNSIGNED(false, false);

        final boolean counts;
        final boolean convicts;

        Form(boolean counts, boolean convicts) {
            this.counts = counts;
            this.convicts = convicts;
        }
    }

    private final List<Identity> keys =
            Stream.generate(Identities::generate).limit(4).toList();
    private final Identity alice = Identities.generate();

    @ParameterizedTest
    @EnumSource
    void oneFaultyReplicaIsNeverBelieved(Form form) {
        run(form, List.of(3));
    }

    @ParameterizedTest
    @EnumSource
    void twoFaultyReplicasAreIgnoredOrConvicted(Form form) {
        run(form, List.of(2, 3));
    }

    private void run(Form form, List<Integer> faulty) {
        GroupOptions options = GroupOptions.DEFAULT
                .withGenesis(Identities.nonce(), keys)
                .withClient(ClientOptions.DEFAULT.withEveryAnswerVerified());
        try (ReplicaGroup group = GroupLauncher.embedded(4, options, direct -> new FalseLinks(direct, form, faulty));
                Client client = group.client(alice);
                Client observer = group.client(Identities.generate())) {
            Reply reply = untyped(client).read(AuthorityCommands.TAG, AuthorityCommands.faultRecord());

            assertEquals(form.counts && faulty.size() > 1, reply.result().equals(FALSE_RESULT));
            List<Integer> convicted = form.convicts ? faulty : List.of();
            Awaitility.await().atMost(TIMEOUT).untilAsserted(() -> {
                assertTrue(client.faults().stream()
                        .map(ReplicaFault::replica)
                        .toList()
                        .containsAll(faulty));
                assertEquals(convicted, observer.faultRecord().convictedVoters());
            });
            assertTrue(
                    client.faults().stream().allMatch(fault -> !fault.isProof() || faulty.contains(fault.replica())),
                    () -> client.faults().toString());
        }
    }

    /** Holds the correct answers to Alice back until each faulty replica has given its first. */
    private final class FalseLinks implements Links {
        private final Links direct;
        private final Form form;
        private final List<Integer> faulty;
        private final List<Integer> awaited;
        private final List<Runnable> held = new ArrayList<>();

        FalseLinks(Links direct, Form form, List<Integer> faulty) {
            this.direct = direct;
            this.form = form;
            this.faulty = faulty;
            this.awaited = new ArrayList<>(faulty);
        }

        @Override
        public void send(int from, int to, Topic topic, ByteString message) {
            direct.send(from, to, topic, message);
        }

        @Override
        public void request(int to, ByteString envelope) {
            direct.request(to, envelope);
        }

        @Override
        public synchronized void answer(int from, SignedReply reply, Consumer<SignedReply> client) {
            try {
                Leaf.Builder leaf = Leaf.parseFrom(reply.getLeaf()).toBuilder();
                if (!leaf.getReply().getClient().equals(alice.id().key())) {
                    client.accept(reply);
                } else if (faulty.contains(from)) {
                    client.accept(falsified(from, reply, leaf));
                    awaited.removeIf(replica -> replica == from);
                } else {
                    held.add(() -> client.accept(reply));
                }
            } catch (InvalidProtocolBufferException e) {
                throw new AssertionError("a replica's own reply must parse", e);
            }
            while (awaited.isEmpty() && !held.isEmpty()) {
                held.remove(0).run();
            }
        }

        private SignedReply falsified(int from, SignedReply reply, Leaf.Builder leaf)
                throws InvalidProtocolBufferException {
            leaf.getReplyBuilder().getResultsBuilderList().forEach(result -> result.setResult(FALSE_RESULT));
            Attestation.Builder honest = SignedReplies.attestationOf(reply).toBuilder();
            Attestation.Builder batch = switch (form) {
                case TRUE_BATCH, UNSIGNED -> honest;
                case EARLIER_BATCH -> honest.setSequence(honest.getSequence() - 1);
                case FUTURE_BATCH -> honest.setSequence(Long.MAX_VALUE);
                case NO_BATCH -> honest.setSequence(0);
                case OTHER_HISTORY -> honest.setHistory(Digest.ZERO.bytes());
            };
            SignedReply signed =
                    SignedReplies.alone(keys.get(from), batch, leaf.build().toByteString());
            return form == Form.UNSIGNED
                    ? signed.toBuilder().setSignature(reply.getSignature()).build()
                    : signed;
        }
    }
}
