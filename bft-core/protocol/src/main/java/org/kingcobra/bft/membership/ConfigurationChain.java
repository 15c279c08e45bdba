package org.kingcobra.bft.membership;

import static com.google.common.base.Preconditions.checkArgument;

import com.google.common.collect.ImmutableList;
import com.google.common.collect.ImmutableSortedMap;
import com.google.common.collect.Iterables;
import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.kingcobra.bft.internal.codec.Codec;
import org.kingcobra.bft.internal.wire.ChainLinkProto;
import org.kingcobra.bft.internal.wire.ChainLinksProto;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.model.Genesis;
import org.kingcobra.bft.model.SignatureCheck;

/**
 * A group's configurations, from its genesis on. A quorum of each one has signed the next, so links may come from
 * anybody. Immutable. Source: Rodrigues, Liskov, Chen, Liskov and Schultz, IEEE TDSC 9(2), 2012.
 */
public final class ConfigurationChain {
    /** The most bytes of links in one page. */
    public static final int PAGE_BYTES_MAX = 256 << 10;

    private static final int LINK_FRAMING_BYTES = 4;
    private static final ByteString DOMAIN = ByteString.copyFromUtf8("kingcobra configuration 3");

    /**
     * A configuration and its endorsements.
     *
     * @param signatures by replica id in the previous configuration
     */
    public record ChainLink(Configuration configuration, SortedMap<Integer, ByteString> signatures) {
        /** The link's encoding in the replicated state. */
        public static final Codec<ChainLink> CODEC =
                Codec.message(ChainLinkProto.parser(), ChainLink::encode, ChainLink::decode);

        public ChainLink {
            signatures = ImmutableSortedMap.copyOf(signatures);
        }

        /** A link without endorsements. */
        public static ChainLink unsigned(Configuration configuration) {
            return new ChainLink(configuration, ImmutableSortedMap.of());
        }

        /** A copy with one more endorsement, which is not verified here. */
        public ChainLink endorsedBy(int replicaId, ByteString signature) {
            TreeMap<Integer, ByteString> more = new TreeMap<>(signatures);
            more.put(replicaId, signature);
            return new ChainLink(configuration, more);
        }

        private ChainLinkProto encode() {
            return ChainLinkProto.newBuilder()
                    .setConfiguration(configuration.encode())
                    .addAllSigners(signatures.keySet())
                    .addAllSignatures(signatures.values())
                    .build();
        }

        private static ChainLink decode(ChainLinkProto encoded) {
            checkArgument(encoded.getSignersCount() == encoded.getSignaturesCount(), "expected a signature a signer");
            TreeMap<Integer, ByteString> signatures = new TreeMap<>();
            for (int i = 0; i < encoded.getSignersCount(); i++) {
                signatures.put(encoded.getSigners(i), encoded.getSignatures(i));
            }
            return new ChainLink(Configuration.decode(encoded.getConfiguration()), signatures);
        }
    }

    private final Digest group;
    private final ImmutableList<ChainLink> links;

    private ConfigurationChain(Digest group, Iterable<ChainLink> links) {
        this.group = group;
        this.links = ImmutableList.copyOf(links);
    }

    /** The chain of a group that was never reconfigured. */
    public static ConfigurationChain of(Genesis genesis) {
        Configuration first = Configuration.of(genesis);
        return new ConfigurationChain(genesis.groupId(), List.of(ChainLink.unsigned(first)));
    }

    /** As {@link #of(Genesis)} for a group without an authority, from its id and its keys. */
    public static ConfigurationChain of(Digest group, List<ClientId> replicas) {
        return new ConfigurationChain(group, List.of(ChainLink.unsigned(Configuration.first(replicas))));
    }

    /** This chain as it was before the first reconfiguration. */
    public ConfigurationChain genesisOnly() {
        return upTo(0);
    }

    /** This chain without the configurations after one that it holds. */
    public ConfigurationChain upTo(long number) {
        return new ConfigurationChain(group, links.subList(0, Math.toIntExact(number + 1)));
    }

    public Digest groupId() {
        return group;
    }

    /** The last configuration of this chain. The group may have a later one. */
    public Configuration newest() {
        return links.getLast().configuration();
    }

    /** The configuration with this number; empty if the chain lacks it. */
    public Optional<Configuration> numbered(long number) {
        return number >= 0 && number < links.size()
                ? Optional.of(links.get((int) number).configuration())
                : Optional.empty();
    }

    /** All configurations, newest first. */
    public Stream<Configuration> newestFirst() {
        return links.reverse().stream().map(ChainLink::configuration);
    }

    /** The last configuration in which the key is a member. */
    public Optional<Configuration> lastWith(ClientId key) {
        return newestFirst().filter(known -> known.replicaIdOf(key) >= 0).findFirst();
    }

    /** The id and party of a key, and whether it has retired within this chain; empty if it was never a replica's. */
    public Optional<ReplicaKey> replicaKey(ClientId key) {
        return lastWith(key).map(last -> {
            int replicaId = last.replicaIdOf(key);
            return new ReplicaKey(
                    key, replicaId, last.holder(replicaId).orElseThrow().party(), last.number() < newest().number());
        });
    }

    /** The key that has a replica id, or else had it last; empty if the id was never used. */
    public Optional<ReplicaKey> lastHolder(int replicaId) {
        return newestFirst()
                .flatMap(known -> known.key(replicaId).stream())
                .findFirst()
                .flatMap(this::replicaKey);
    }

    /** The digest that voters sign to endorse a configuration. It covers the decoded fields, so no encoding matters. */
    public Digest statement(Configuration next) {
        Digest.Hasher hasher = Digest.hasher().addSized(DOMAIN).add(group).add(next.number());
        List<ClientId> authorityKeys = next.authority().map(Authority::keys).orElse(List.of());
        hasher.add(next.authority().map(Authority::threshold).orElse(0)).add(authorityKeys.size());
        authorityKeys.forEach(key -> hasher.add(key.key())
                .addSized(ByteString.copyFromUtf8(next.parties().getOrDefault(key, ""))));
        next.members()
                .forEach((replicaId, holder) -> hasher.add((long) replicaId)
                        .add(holder.key().key())
                        .addSized(ByteString.copyFromUtf8(holder.address()))
                        .addSized(ByteString.copyFromUtf8(holder.party()))
                        .add(holder.role()));
        return hasher.digest();
    }

    /** One page of the links after a configuration, for {@link #extendedBy}. Empty if there are none. */
    public ByteString linksAfter(long number) {
        ChainLinksProto.Builder page = ChainLinksProto.newBuilder();
        int bytes = 0;
        for (long last = Math.max(0, number); last < links.size() - 1; last++) {
            ChainLinkProto link = links.get((int) last + 1).encode();
            bytes += LINK_FRAMING_BYTES + link.getSerializedSize();
            if (bytes > PAGE_BYTES_MAX) {
                break;
            }
            page.addLinks(link);
        }
        return page.build().toByteString();
    }

    /** All links in pages for {@link #extendedBy}, by the last configuration in each. */
    public SortedMap<Long, ByteString> pages() {
        TreeMap<Long, ByteString> pages = new TreeMap<>();
        long last = 0;
        while (last < newest().number()) {
            ByteString page = linksAfter(last);
            last += decode(page).size();
            pages.put(last, page);
        }
        return pages;
    }

    /**
     * Verifies a page of links, which may be any bytes. Known links are skipped, and the first unproven one ends the
     * page.
     *
     * @return a longer chain, or this object if the page proves nothing new
     */
    public ConfigurationChain extendedBy(ByteString page, SignatureCheck signatures) {
        List<ChainLink> proven = new ArrayList<>();
        Configuration last = newest();
        for (ChainLink link : decode(page)) {
            if (link.configuration().number() > last.number()) {
                if (!follows(last, link, signatures)) {
                    break;
                }
                proven.add(link);
                last = link.configuration();
            }
        }
        return trusting(proven);
    }

    /**
     * Appends links without checking their signatures. They must come from a verified state.
     *
     * @throws IllegalArgumentException unless their numbers continue this chain
     */
    public ConfigurationChain trusting(Collection<ChainLink> next) {
        long number = newest().number();
        for (ChainLink link : next) {
            number++;
            checkArgument(link.configuration().number() == number, "expected configuration %s next", number);
        }
        return next.isEmpty() ? this : new ConfigurationChain(group, Iterables.concat(links, next));
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof ConfigurationChain that && group.equals(that.group) && links.equals(that.links);
    }

    @Override
    public int hashCode() {
        return group.hashCode() * 31 + links.size();
    }

    private boolean follows(Configuration last, ChainLink link, SignatureCheck signatures) {
        Digest statement = statement(link.configuration());
        return link.configuration().number() == last.number() + 1
                && link.signatures().size() >= last.size().quorum()
                && link.signatures().entrySet().stream()
                        .allMatch(signed -> last.votes(signed.getKey())
                                && signatures.verify(
                                        last.key(signed.getKey()).orElseThrow(), statement, signed.getValue()));
    }

    private static List<ChainLink> decode(ByteString page) {
        try {
            return page.size() > PAGE_BYTES_MAX
                    ? List.of()
                    : ChainLinksProto.parseFrom(page).getLinksList().stream()
                            .map(ChainLink::decode)
                            .toList();
        } catch (InvalidProtocolBufferException | IllegalArgumentException e) {
            return List.of();
        }
    }
}
