package org.kingcobra.cli.group;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.kingcobra.bft.Client;
import org.kingcobra.bft.Command;
import org.kingcobra.bft.Governance.MoreApprovalsNeededException;
import org.kingcobra.bft.GroupConfig;
import org.kingcobra.bft.Identities;
import org.kingcobra.bft.Mount;
import org.kingcobra.bft.Succession;
import org.kingcobra.bft.admin.Consortium;
import org.kingcobra.bft.admin.GroupAuthority;
import org.kingcobra.bft.admin.PartyCard;
import org.kingcobra.bft.admin.Proposal;
import org.kingcobra.bft.idempotency.IdempotencyService;
import org.kingcobra.bft.internal.request.NamedRequest;
import org.kingcobra.bft.membership.ConfigurationChain;
import org.kingcobra.bft.model.Address;
import org.kingcobra.bft.model.Charter;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.model.Genesis;
import org.kingcobra.bft.service.Services;
import org.kingcobra.bft.testing.ServiceHarness;
import org.kingcobra.cli.CommandRun;
import org.kingcobra.cli.ExitCode;

/** One party tries to slip a key, a name or a hidden command past the others. */
class CheatingPartyTest {
    private static final List<String> PARTIES = List.of("a", "b", "c");

    record Annul(String invoice) implements Command<String> {}

    private static ClientId id(String key) {
        return Identities.wellKnown(key).id();
    }

    /** The first letter of a key's name is its party. */
    private static PartyCard card(String key) {
        return PartyCard.sign(
                key.substring(0, 1),
                Identities.wellKnown(key),
                Identities.wellKnown("replica of " + key),
                new Address(key, 1),
                Instant.EPOCH);
    }

    private static Consortium cards(String... keys) {
        return new Consortium(Stream.of(keys).map(CheatingPartyTest::card).toList(), keys.length);
    }

    @Test
    void noCommandTakesACardWithoutThePartysName(@TempDir Path folder) throws IOException {
        Path file = Files.writeString(folder.resolve("b.card"), card("a2").text());
        for (String command : List.of("admit", "renew", "replace-lost-key")) {
            CommandRun run = CommandRun.of("govern", command, file.toString());
            assertEquals(ExitCode.USAGE, run.status());
            assertTrue(run.err().contains("Missing required parameter: 'CARD'"), run.err());
        }
    }

    @Test
    void aSuccessorBringsNoForeignNames(@TempDir Path folder) throws IOException {
        GroupConfig old = cards("a").found(GroupConfig.Rules.defaults(), Map.of(), folder);
        Path trusted = folder.resolve("trusted.yaml");
        old.save(trusted);
        GroupConfig next = successorOf(old.withHistory(Digest.of(new byte[] {1})));

        CommandRun honest = verify(next, trusted);
        assertEquals(ExitCode.OK, honest.status(), honest.toString());
        Path file = Files.writeString(
                folder.resolve("next.yaml"),
                "clients:\n  shop: '" + "ab".repeat(32) + "'\n",
                StandardOpenOption.APPEND);
        CommandRun run = CommandRun.of("verify", file.toString(), "--config", trusted.toString());
        assertEquals(ExitCode.FOUND_WRONG, run.status());
        assertTrue(run.out().contains("clients"), run.out());
    }

    @Test
    void theVerdictOnASuccessorShowsItsUnsignedAddresses(@TempDir Path folder) {
        GroupConfig old = cards("a").found(GroupConfig.Rules.defaults(), Map.of(), folder);
        Path trusted = folder.resolve("trusted.yaml");
        old.save(trusted);
        GroupConfig next = successorOf(old.withHistory(Digest.of(new byte[] {1})));

        String verdict =
                verify(next.withAddress(0, new Address("rival", 1)), trusted).out();

        assertTrue(verdict.contains("not signed") && verdict.contains("rival:1"), verdict);
    }

    private static CommandRun verify(GroupConfig next, Path trusted) {
        Path file = trusted.resolveSibling("next.yaml");
        next.save(file);
        return CommandRun.of("verify", file.toString(), "--config", trusted.toString());
    }

    private static GroupConfig successorOf(GroupConfig old) {
        Succession proof = new Succession(old, 1, Digest.ZERO, Digest.ZERO, 1, new TreeMap<>());
        Charter charter = new Charter(
                new TreeMap<>(Map.of(id("a"), "a")), List.of("a"), new TreeMap<>(), Optional.of(proof.origin()));
        Genesis genesis = old.genesis().withCharter(charter);
        ByteString consent = Identities.wellKnown("a").sign(Succession.statement(genesis.groupId()));
        return new GroupConfig(
                genesis,
                ConfigurationChain.of(genesis),
                old.rules(),
                old.addresses(),
                old.services(),
                old.keyFolder(),
                Optional.of(genesis.groupId()),
                Optional.of(proof.with(Map.of(id("a"), consent))));
    }

    @Test
    void anUnreadableProposalIsListedButNotAsACommand() {
        Mount registry = Services.mount("registry", service -> {
            service.governed().command(Annul.class, (annul, call) -> annul.invoice());
            return this;
        });
        ServiceHarness group = ServiceHarness.ofParties(PARTIES, 2, registry, IdempotencyService.mount());
        Client reader = group.client("b");
        GroupAuthority cheat = new GroupAuthority(group.client("a"));
        RequestText text = new RequestText(reader);
        ByteString plain = NamedRequest.payloadOf(new Annul("17"));
        assertEquals(Optional.of("Annul {\"invoice\":\"17\"}"), text.request(plain));
        assertEquals(Optional.empty(), text.request(new NamedRequest("Annul", ByteString.fromHex("ff")).encode()));
        assertEquals(Optional.empty(), text.request(new NamedRequest("Unknown", ByteString.EMPTY).encode()));

        ByteString hidden = NamedRequest.payloadOf(new IdempotencyService.ExecuteOnce("id", NamedRequest.TAG, plain));
        assertEquals(Optional.empty(), text.request(hidden));
        assertThrows(MoreApprovalsNeededException.class, () -> cheat.proposeRequest(hidden));
        Proposal proposal = new GroupAuthority(reader).proposals().get(0);
        assertEquals("proposal 1: " + proposal.command(), GovernCommand.describe(proposal, reader));
    }
}
