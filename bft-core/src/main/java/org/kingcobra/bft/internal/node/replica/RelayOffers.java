package org.kingcobra.bft.internal.node.replica;

import com.google.common.collect.LinkedHashMultimap;
import com.google.common.collect.SetMultimap;
import com.google.protobuf.ByteString;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.kingcobra.bft.internal.execution.BatchOutcome;
import org.kingcobra.bft.internal.execution.GroupState;
import org.kingcobra.bft.internal.request.EnvelopeCheck;
import org.kingcobra.bft.internal.util.RoundRobinQueues;
import org.kingcobra.bft.internal.util.wire.LinkRelayOffer;
import org.kingcobra.bft.internal.util.wire.LinkRelayReply.Verdict;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.ClientInstance;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.model.Limits;

/**
 * Tracks the signed requests (envelopes) that a relay, such as the HTTP gateway, is about to submit for other clients.
 *
 * <p>The relay registers an envelope by its digest, which only someone who has the signed bytes can know. The replica
 * sends the reply to that relay once, when it executes the envelope. Registering an envelope that was already executed
 * therefore reveals no reply. All methods are thread-safe.
 */
public final class RelayOffers {
    /** Beyond either limit the oldest offer is dropped. A relay that still waits repeats its offer. */
    static final int OFFERS_PER_KEY_MAX = 1 << 10;

    private static final int OFFERS_MAX = 1 << 14;

    private record Offer(ByteString digest, ClientInstance relay, ClientId account, ClientId signer) {}

    /** The offers of each account that has some, by the key of their relay. */
    private final Map<ClientId, RoundRobinQueues<ClientId, Offer>> byAccount = new LinkedHashMap<>();

    private final SetMultimap<ByteString, Offer> byDigest = LinkedHashMultimap.create();

    /** Whether the next batch could execute the offered envelope. It checks no signature. */
    public static Verdict judge(LinkRelayOffer offer, GroupState state) {
        ClientId signer = new ClientId(offer.getClient());
        long number = offer.getOperation();
        if (!state.permits(signer) || state.configurations().lastWith(signer).isPresent()) {
            return Verdict.NOT_PERMITTED;
        } else if (number > Limits.operationMax(state.sequence() + 1)) {
            return Verdict.NUMBER_TOO_HIGH;
        }
        return state.isSpent(new ClientInstance(signer, offer.getInstance()), number)
                ? Verdict.NUMBER_SPENT
                : Verdict.OPEN;
    }

    /**
     * Keeps an offer that was judged open. In a full table, an account above an equal share displaces its own offer. That is
     * the oldest of its relay with the most.
     */
    public synchronized void add(ClientInstance relay, ClientId account, LinkRelayOffer open) {
        Offer offer = new Offer(open.getDigest(), relay, account, new ClientId(open.getClient()));
        if (!byDigest.put(offer.digest(), offer)) {
            return;
        }
        RoundRobinQueues<ClientId, Offer> own = byAccount.computeIfAbsent(account, _ -> new RoundRobinQueues<>());
        own.add(relay.client(), offer);
        int share = byDigest.size() > OFFERS_MAX ? OFFERS_MAX / byAccount.size() : OFFERS_MAX;
        if (own.length() > Math.clamp(share, 1, account.isKeyless() ? OFFERS_MAX : OFFERS_PER_KEY_MAX)) {
            dropOneOf(own);
        } else if (byDigest.size() > OFFERS_MAX) {
            dropOneOf(Collections.max(byAccount.values(), Comparator.comparingLong(RoundRobinQueues::length)));
        }
    }

    private void dropOneOf(RoundRobinQueues<ClientId, Offer> offers) {
        Offer oldest = offers.itemsOf(offers.longest()).iterator().next();
        byDigest.remove(oldest.digest(), oldest);
        release(oldest);
    }

    private void release(Offer offer) {
        byAccount.computeIfPresent(offer.account(), (_, offers) -> {
            offers.remove(offer.relay().client(), offer);
            return offers.isEmpty() ? null : offers;
        });
    }

    /** Whether the relay has an open offer for these bytes, and they name the key that was judged. */
    public boolean expects(ClientInstance relay, ByteString envelope) {
        return find(relay, Digest.of(envelope))
                .filter(offer -> EnvelopeCheck.names(envelope, offer.signer()))
                .isPresent();
    }

    /** The replica's thread takes this lock for each answer, so no envelope is hashed under it. */
    private synchronized Optional<Offer> find(ClientInstance relay, Digest digest) {
        return byDigest.get(digest.bytes()).stream()
                .filter(offer -> offer.relay().equals(relay))
                .findFirst();
    }

    /** On an answer: end the offers of its envelope, and return their relays. An envelope that was put off keeps them. */
    public synchronized List<ClientInstance> take(BatchOutcome.Answer answer, Collection<Digest> putOff) {
        if (byDigest.isEmpty()
                || !byDigest.containsKey(answer.request())
                || putOff.contains(new Digest(answer.request()))) {
            return List.of();
        }
        Set<Offer> ended = byDigest.removeAll(answer.request());
        ended.forEach(this::release);
        return ended.stream().map(Offer::relay).distinct().toList();
    }
}
