package org.kingcobra.console;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.kingcobra.console.ConsolePageTest.assertHas;
import static org.kingcobra.console.ConsolePageTest.assertLacks;
import static org.kingcobra.console.ConsolePageTest.between;

import com.google.common.base.Ascii;
import com.google.common.base.Splitter;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionException;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.kingcobra.bft.Client;
import org.kingcobra.bft.ClientNotPermittedException;
import org.kingcobra.bft.Governance;
import org.kingcobra.bft.admin.GroupAuthority;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.service.EvidenceClass;
import org.kingcobra.bft.status.GroupStatus;
import org.kingcobra.bft.status.GroupStatus.MemberStatus;
import org.kingcobra.bft.status.ReportedReplica;
import org.kingcobra.bft.testing.ServiceHarness;
import org.kingcobra.console.Assessment.Topic;
import org.kingcobra.console.ConsoleSnapshot.AssetState;
import org.kingcobra.console.Finding.Kind;
import org.kingcobra.console.Finding.Owner;
import org.kingcobra.console.Finding.Severity;
import org.kingcobra.court.CourtCommands.Enroll;
import org.kingcobra.mac.Asset;
import org.kingcobra.mac.Supply;

/** {@code status}, the console's overview and the alerts agree on each finding. */
class AssessmentTest {
    private static final List<String> PARTIES = List.of("acme", "bolt", "cedar");
    private static final GroupStatus READY = ConsolePageTest.status(0, 0, 0, 0);

    /** No replica knows these, and Prometheus has its own rules for what it cannot see. */
    private static final Set<Kind> WITHOUT_ALERT =
            Set.of(Kind.KEY_NOT_SERVED, Kind.HIDDEN_PARTIES, Kind.DOUBTFUL_ADDRESS);

    private final ServiceHarness group = ServiceHarness.ofParties(PARTIES, 2);

    private ConsoleSnapshot snapshot(String reader) {
        Client client = group.client(reader);
        return ConsoleSnapshot.read(client, Map.of(), Instant.EPOCH).withParties(PartyState.read(client, _ -> ""));
    }

    private String overview(ConsoleSnapshot snapshot) {
        return new ConsoleSite(group.client("acme"), snapshot, GroupActivity.NONE, Optional.empty())
                .page("/", Map.of())
                .html();
    }

    private static void assertHeadline(String page, String style, String headline) {
        assertHas(page, "<title>" + headline + " ·", "<h1 class='" + style + "'>" + headline + "</h1>");
    }

    private static GroupStatus without(Integer... down) {
        return new GroupStatus(READY.replicas().stream()
                .map(each -> List.of(down).contains(each.id())
                        ? new MemberStatus(
                                each.id(),
                                each.key(),
                                "",
                                "host",
                                true,
                                false,
                                Optional.empty(),
                                Optional.empty(),
                                "refused")
                        : each)
                .toList());
    }

    @ParameterizedTest
    @EnumSource
    void eachKindOfFindingInStatusIsOnTheOverviewAndInItsHeadline(Kind kind) {
        for (Optional<EvidenceClass> evidence :
                List.of(Optional.<EvidenceClass>empty(), Optional.of(EvidenceClass.TESTIMONY))) {
            Finding finding =
                    new Finding(kind, "x", "x", Owner.NAMED, evidence, "the planted reason", Optional.empty());
            ServiceHealth health = ServiceHealth.of(WaitingWork.NONE, List.of(finding));
            ConsoleSnapshot snapshot = ConsoleSnapshot.ofHealth(
                            Digest.ZERO, Optional.of(Instant.EPOCH), Optional.empty(), health, List.of())
                    .withStatus(READY, Optional.empty());
            Topic topic = new Assessment(snapshot, Optional.empty()).topics().getFirst();

            assertHas(topic.lines().findFirst().orElseThrow(), finding.reason());
            assertLacks(topic.headline(), "#", "@", "|");
            String page = overview(snapshot);
            assertHas(between(page, evidence.isEmpty() ? "warnings" : "testimony", "replicas"), finding.reason());
            assertHeadline(
                    page,
                    Html.words(kind.severity) + "-text",
                    Html.of("{}.", topic.labeled(topic.headline())).toString());
        }
    }

    /** A rule selects a kind by its label, or names it in an annotation. */
    @ParameterizedTest
    @EnumSource
    void eachKindOfFindingHasAnAlertOfItsSeverity(Kind kind) throws IOException {
        String name = Ascii.toLowerCase(kind.name());
        Pattern mention = Pattern.compile("kind=\"" + name + "\"|findings: .*\\b" + name + "\\b");
        List<String> rules = Splitter.on("- alert:")
                .splitToStream(Files.readString(Path.of("../../docs/deploy/alerts.yaml")))
                .filter(mention.asPredicate())
                .toList();
        assertEquals(
                WITHOUT_ALERT.contains(kind),
                rules.isEmpty(),
                "add " + name + " to the annotation 'findings' of an alert");
        Pattern severity =
                Pattern.compile("severity: .*" + (kind.severity == Severity.INFO ? "info" : "(warning|critical)"));
        assertTrue(rules.stream().allMatch(severity.asPredicate()), rules::toString);
    }

    @Test
    void theHeadlineIsTheWorstFindingAndNamesItsSubject() {
        assertHeadline(
                overview(snapshot("acme").withStatus(READY, Optional.empty())),
                "calm",
                "The replicas are healthy, and nobody is convicted or suspended.");

        assertThrows(
                Governance.MoreApprovalsNeededException.class,
                () -> new GroupAuthority(group.client("acme")).suspend("bolt"));
        GroupAuthority cedar = new GroupAuthority(group.client("cedar"));
        cedar.approve(cedar.proposals().getFirst());
        ConsoleSnapshot suspended = snapshot("acme");
        assertHeadline(
                overview(suspended.withStatus(READY, Optional.empty())),
                "warning-text",
                "The party bolt is suspended.");
        String oneDown = overview(suspended.withStatus(without(2), Optional.empty()));
        assertHeadline(oneDown, "warning-text", "No answer from replica 2.");
        assertHas(between(oneDown, "summary", "parties"), "The party bolt is suspended", "no further fault tolerated");
        assertHeadline(
                overview(suspended.withStatus(without(1, 2), Optional.empty())),
                "critical-text",
                "Too many voters are not ready: replicas 1, 2.");
    }

    @Test
    void aReportedReplicaIsANoticeAndNoOutage() {
        ConsoleSnapshot snapshot = snapshot("acme")
                .withStatus(READY, Optional.empty())
                .withReported(List.of(new ReportedReplica(2, 3, Instant.EPOCH, List.of())));
        Assessment assessment = new Assessment(snapshot, Optional.empty());

        assertEquals(Severity.INFO, assessment.topics().getFirst().severity());
        assertEquals(Optional.of(1L), assessment.faultsStillTolerated());
        assertHas(between(overview(snapshot), "testimony", "replicas"), "replica 2 was reported", "by 3 clients");
        assertLacks(overview(snapshot), "revoke that client");
    }

    @Test
    void anOperatorSeesTheWholeIdsOfTheReporters() {
        ClientId reporter = ServiceHarness.identity("reporter").id();
        ConsoleSnapshot snapshot = snapshot("acme")
                .withStatus(READY, Optional.empty())
                .withReported(List.of(new ReportedReplica(2, 1, Instant.EPOCH, List.of(reporter))));

        assertHas(between(overview(snapshot), "testimony", "replicas"), reporter.toHex(), "revoke that client");
    }

    @Test
    void theArbitersOfANewGroupAreNoHeadline() {
        ServiceHarness fresh = ServiceHarness.with(ConsoleTown.mounts());
        fresh.advanceTo(Instant.parse("2030-01-01T00:00:00Z"));
        Client authority = fresh.client("authority");
        authority.call(new Enroll(ConsoleTown.key("arbiter")));
        ConsoleSnapshot snapshot = ConsoleSnapshot.read(authority, Map.of(), Instant.parse("2030-01-02T00:00:00Z"));

        String page = overview(snapshot.withStatus(READY, Optional.empty()));
        assertHeadline(page, "calm", "The replicas are healthy, and nobody is convicted or suspended.");
        assertHas(between(page, "summary", "replicas"), "1 of 1 arbiter is silent");
    }

    @Test
    void unknownIsNeverGreen() {
        String unchecked = overview(snapshot("acme"));
        assertHeadline(unchecked, "unknown-text", "Checking the replicas.");
        assertLacks(unchecked, "health good", "tolerated");

        String unread = overview(ConsoleSnapshot.unread(Digest.ZERO).withStatus(READY, Optional.empty()));
        assertLacks(between(unread, "summary", "replicas"), "calm", "good");

        new GroupAuthority(group.client("acme")).permit(ServiceHarness.identity("clerk"));
        assertHeadline(
                overview(snapshot("clerk").withStatus(READY, Optional.empty())),
                "unknown-text",
                "This key does not see the state of the parties.");
    }

    @Test
    void aKeyThatIsNotServedIsToldWhy() {
        Finding problem = Finding.ofFailure(
                new CompletionException(new ClientNotPermittedException(ClientId.AUTHORITY, /* isSuspended= */ true)));
        ConsoleSite site = new ConsoleSite(
                group.client("acme"), ConsoleSnapshot.unread(Digest.ZERO), GroupActivity.NONE, Optional.of(problem));
        for (String path : List.of("/", "/coin/1")) {
            String page = site.page(path, Map.of()).html();
            assertHas(between(page, "main", "legend"), "This key is not served", "party is suspended");
            assertLacks(between(page, "top", "legend"), "does not answer");
        }
    }

    @Test
    void sumsThatDoNotAddUpAreTheWorstFinding() {
        ServiceHealth none = ServiceHealth.of(WaitingWork.NONE, List.of());
        AssetState broken = new AssetState(new Asset("EUR", ClientId.AUTHORITY, 2, 9), new Supply(9, 5, 6, 0, 0));
        ServiceHealth health = new ServiceHealth(
                none.now(),
                Map.of(),
                none.channels(),
                List.of(),
                none.members(),
                none.waiting(),
                List.of(broken),
                none.detections());
        ConsoleSnapshot snapshot =
                ConsoleSnapshot.ofHealth(Digest.ZERO, Optional.of(Instant.EPOCH), Optional.empty(), health, List.of());
        assertHeadline(
                overview(snapshot.withStatus(without(2), Optional.empty())),
                "critical-text",
                "The sums of 1 asset do not add up.");
    }
}
