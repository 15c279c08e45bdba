package org.kingcobra.cli.client;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.kingcobra.bft.GroupConfig;
import org.kingcobra.bft.Identities;
import org.kingcobra.bft.admin.Consortium;
import org.kingcobra.bft.admin.PartyCard;
import org.kingcobra.bft.crypto.Ed25519;
import org.kingcobra.bft.internal.message.Evidence;
import org.kingcobra.bft.internal.message.Membership;
import org.kingcobra.bft.internal.message.MessageCodec;
import org.kingcobra.bft.internal.message.SignedKind;
import org.kingcobra.bft.internal.message.Vote;
import org.kingcobra.bft.membership.Configuration;
import org.kingcobra.bft.membership.Configuration.Member;
import org.kingcobra.bft.membership.ConfigurationChain;
import org.kingcobra.bft.membership.ConfigurationChain.ChainLink;
import org.kingcobra.bft.model.Address;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.verify.ProofFile;

/** The party delta signs conflicting votes with its retired key, after acme has got that key's replica id. */
class RetiredKeyFramesRivalTest {
    private final ConfigurationChain first = new Consortium(
                    Stream.of("acme", "bolt", "cedar", "delta")
                            .map(RetiredKeyFramesRivalTest::card)
                            .toList(),
                    3)
            .found(GroupConfig.Rules.defaults(), Map.of(), Path.of("unused"))
            .chain();

    private static PartyCard card(String party) {
        return PartyCard.sign(
                party,
                Identities.wellKnown(party),
                Identities.wellKnown(party + " voter"),
                Address.parse(party + ":1"),
                Instant.EPOCH);
    }

    /** The file leaves out the configurations that retire its key. */
    private ProofReport verifiedWith(ConfigurationChain trusted) {
        Membership then = Membership.first(first, Ed25519.fastest());
        Function<Digest, Vote> vote = digest ->
                then.sign(3, Identities.wellKnown("delta voter"), SignedKind.ACCEPT, then.slot(0, 900), digest);
        Evidence votes = new Evidence.Equivocation(vote.apply(Digest.ZERO), vote.apply(first.groupId()));
        ProofFile file = ProofFile.of(ProofFile.Kind.FAULTY_VOTES, first, List.of(MessageCodec.encode(votes, then)));
        return new ProofReport(
                ProofFile.verify(file.encode(), trusted).toOptional().orElseThrow(),
                trusted,
                List.of(),
                new AddressBook(Map.of()));
    }

    @Test
    void theReportNamesTheKeysPartyAndItsRetirement() {
        Configuration left = first.newest().without(0);
        Configuration reused =
                left.with(3, new Member(Identities.wellKnown("next").id(), "", true, false, "acme"));
        ProofReport report =
                verifiedWith(first.trusting(List.of(ChainLink.unsigned(left), ChainLink.unsigned(reused))));

        assertTrue(report.text().contains("Retired replica 3 of delta"), report::text);
        assertFalse(report.text().contains("acme"), report::text);
        assertTrue(report.json().contains("\"party\":\"delta\",\"knownRetired\":true"), report::json);
    }

    @Test
    void anOutdatedVerifierNamesThePartyAndAdmitsThatTheKeyMayBeRetired() {
        String text = verifiedWith(first).text();

        assertTrue(text.contains("Replica 3 of delta") && text.contains("may be outdated"), text);
    }
}
