package org.kingcobra.workload.samples;

import static org.junit.jupiter.api.Assertions.assertThrows;

import java.math.BigDecimal;
import java.time.Duration;
import java.util.List;
import java.util.function.Function;
import org.junit.jupiter.api.Test;
import org.kingcobra.bft.Answer.Done;
import org.kingcobra.bft.Client;
import org.kingcobra.bft.Command;
import org.kingcobra.bft.Mount;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.service.Definition;
import org.kingcobra.bft.service.Services;
import org.kingcobra.bft.testing.ServiceHarness;
import org.kingcobra.court.CourtCommands.DecideCase;
import org.kingcobra.fusion.service.FusionRequests.SubmitValues;
import org.kingcobra.fusion.service.FusionService;
import org.kingcobra.fusion.service.SensorValue;
import org.kingcobra.sim.service.ServiceSim;

/** Plays one example for each bug of the sample services. Its check passes without the bug, and fails with it. */
class SampleBugsTest {
    @Test
    void aStrangerWithdrawsAnOffer() {
        assertExposes(FrostCover.Bug.ANYBODY_WITHDRAWS, bug -> {
            Scene scene = new Scene(service -> new FrostCover(service, bug));
            long id = scene.offerCover();
            FrostCover.Policy policy = scene.harness.service(FrostCover.class).policy(id);
            return ifDone(
                    scene.carol,
                    new FrostCover.WithdrawCover(id),
                    () -> SampleRules.checkWithdrawal(policy, scene.carol.id()));
        });
    }

    @Test
    void aFrostAfterTheTermIsPaid() {
        assertExposes(FrostCover.Bug.PAYS_AFTER_THE_TERM, bug -> {
            Scene scene = new Scene(service -> new FrostCover(service, bug));
            long id = scene.insure();
            scene.harness.advance(Duration.ofHours(25));
            scene.freeze(id);
            return scene::checkPolicies;
        });
    }

    @Test
    void aRenewalForgetsAPaidFrost() {
        assertExposes(FrostCover.Bug.RENEWAL_FORGETS_FROSTS, bug -> {
            Scene scene = new Scene(service -> new FrostCover(service, bug));
            long id = scene.insure();
            scene.freeze(id);
            scene.harness.advance(Duration.ofDays(1));
            scene.bob.call(new FrostCover.RenewCover(id));
            return scene::checkPolicies;
        });
    }

    @Test
    void theEndOfTheTermReopensAPaidPolicy() {
        assertExposes(FrostCover.Bug.TERM_END_REOPENS_POLICY, bug -> {
            Scene scene = new Scene(service -> new FrostCover(service, bug));
            long id = scene.insure();
            for (int frost = 0; frost < FrostCover.FROSTS_MAX; frost++) {
                scene.freeze(id);
            }
            scene.harness.advance(Duration.ofDays(1));
            return scene::checkPolicies;
        });
    }

    @Test
    void anEarlierTimerEndsTheTimeToAnswer() {
        assertExposes(RentalDeposits.Bug.STALE_RESPONSE_TIMER, bug -> {
            Scene scene = new Scene(service -> new RentalDeposits(service, bug));
            long id = scene.proposeDeduction();
            scene.harness.advance(Duration.ofDays(6));
            scene.bob.call(new RentalDeposits.ProposeDeduction(id, 4));
            scene.harness.advance(Duration.ofDays(2));
            return scene::checkTenancies;
        });
    }

    @Test
    void aTimeoutPaysADisputedDeduction() {
        assertExposes(RentalDeposits.Bug.TIMEOUT_IGNORES_DISPUTE, bug -> {
            Scene scene = new Scene(service -> new RentalDeposits(service, bug));
            long id = scene.proposeDeduction();
            scene.harness.advance(RentalDeposits.RESPONSE_TIME.minusMinutes(1));
            scene.alice.call(new RentalDeposits.ObjectToDeduction(id, "normal wear"));
            scene.harness.advance(Duration.ofMinutes(2));
            return scene::checkTenancies;
        });
    }

    @Test
    void aProposalReplacesAnAward() {
        assertExposes(RentalDeposits.Bug.PROPOSAL_REPLACES_AWARD, bug -> {
            Scene scene = new Scene(service -> new RentalDeposits(service, bug));
            long id = scene.proposeDeduction();
            scene.decide(scene.alice.call(new RentalDeposits.ObjectToDeduction(id, "normal wear")), 100);
            RentalDeposits.Tenancy before =
                    scene.harness.service(RentalDeposits.class).tenancy(id);
            return ifDone(
                    scene.bob,
                    new RentalDeposits.ProposeDeduction(id, 4),
                    () -> SampleRules.checkProposal(before, scene.bob.id()));
        });
    }

    @Test
    void anAwardRoundsTheWrongShare() {
        assertExposes(RentalDeposits.Bug.AWARD_ROUNDS_WRONG_SHARE, bug -> {
            Scene scene = new Scene(service -> new RentalDeposits(service, bug));
            long id = scene.proposeDeduction();
            scene.decide(scene.alice.call(new RentalDeposits.ObjectToDeduction(id, "normal wear")), 50);
            scene.harness.advance(RentalDeposits.STAY.plusMinutes(1));
            return scene::checkTenancies;
        });
    }

    @Test
    void aCustomerCancelsARunningJob() {
        assertExposes(Transcripts.Bug.CANCELS_RUNNING_JOB, bug -> {
            Scene scene = new Scene(service -> new Transcripts(service, bug));
            long id = scene.alice.call(new Transcripts.OrderTranscript("interview", 5));
            scene.bob.call(new Transcripts.TakeJob(id));
            Transcripts.Job before = scene.harness.service(Transcripts.class).job(id);
            return ifDone(
                    scene.alice,
                    new Transcripts.CancelJob(id),
                    () -> SampleRules.checkCancellation(before, scene.alice.id()));
        });
    }

    @Test
    void aSecondDeliveryRefundsTwice() {
        assertExposes(Transcripts.Bug.REDO_REFUNDS_TWICE, bug -> {
            Scene scene = new Scene(service -> new Transcripts(service, bug));
            scene.type(scene.bob, scene.rejectTranscript(100));
            return scene::checkJobs;
        });
    }

    @Test
    void aSecondDeliveryPaysTheFirstTypist() {
        assertExposes(Transcripts.Bug.REDO_PAYS_FIRST_TYPIST, bug -> {
            Scene scene = new Scene(service -> new Transcripts(service, bug));
            long id = scene.rejectTranscript(100);
            scene.type(scene.carol, id);
            scene.alice.call(new Transcripts.ApproveJob(id));
            return scene::checkJobs;
        });
    }

    @Test
    void aSplitLosesItsRemainder() {
        assertExposes(Transcripts.Bug.SPLIT_LOSES_REMAINDER, bug -> {
            Scene scene = new Scene(service -> new Transcripts(service, bug));
            scene.rejectTranscript(50);
            return scene::checkJobs;
        });
    }

    /** The example returns its check, so that a failure of its steps does not count as an exposed bug. */
    private static <B extends Enum<B>> void assertExposes(B bug, Function<B, Runnable> example) {
        example.apply(Enum.valueOf(bug.getDeclaringClass(), "NONE")).run();
        Runnable check = example.apply(bug);
        assertThrows(AssertionError.class, check::run);
    }

    private static Runnable ifDone(Client sender, Command<Done> command, Runnable check) {
        return sender.submit(command).join().isDone() ? check : () -> {};
    }

    /** One service, the standard services, and three clients with money. */
    private static final class Scene {
        private static final List<String> PROBES = List.of("probe 1", "probe 2", "probe 3");

        final ServiceHarness harness;
        final Client alice;
        final Client bob;
        final Client carol;

        Scene(Function<Definition, ?> factory) {
            Mount court = Books.arbiters().mounts().getFirst();
            harness = ServiceHarness.with(Books.ledger(), FusionService.MOUNT, court, Services.mount(factory));
            alice = harness.client("alice");
            bob = harness.client("bob");
            carol = harness.client("carol");
            for (Client client : List.of(alice, bob, carol)) {
                harness.client(ServiceSim.operator()).call(Books.funding(client.id()));
            }
            harness.advance(Duration.ofMinutes(1));
        }

        long offerCover() {
            List<ClientId> probes = PROBES.stream()
                    .map(name -> ServiceHarness.identity(name).id())
                    .toList();
            return alice.call(new FrostCover.OfferCover(bob.id(), 10, 100, 0, 1, probes));
        }

        long insure() {
            long id = offerCover();
            bob.call(new FrostCover.AcceptCover(id));
            harness.advance(Duration.ofMinutes(1));
            return id;
        }

        void freeze(long id) {
            String channel = FusionService.fullName("frost-cover", Long.toString(id));
            for (int probe = 0; probe < PROBES.size(); probe++) {
                SensorValue value = SensorValue.of("sensor-" + (probe + 1), BigDecimal.valueOf(-4))
                        .at(harness.agreedTime());
                harness.client(PROBES.get(probe)).call(new SubmitValues(channel, List.of(value)));
            }
            harness.advance(Duration.ofMinutes(2));
            harness.advance(Duration.ofMinutes(1));
        }

        long proposeDeduction() {
            long id = alice.call(new RentalDeposits.LodgeDeposit(bob.id(), 100));
            alice.call(new RentalDeposits.MoveOut(id));
            bob.call(new RentalDeposits.ProposeDeduction(id, 5));
            return id;
        }

        void type(Client typist, long id) {
            typist.call(new Transcripts.TakeJob(id));
            typist.call(new Transcripts.FinishJob(id, 3));
        }

        long rejectTranscript(int customerPercent) {
            long id = alice.call(new Transcripts.OrderTranscript("interview", 5));
            type(bob, id);
            decide(alice.call(new Transcripts.RejectJob(id, "half is missing")), customerPercent);
            return id;
        }

        void decide(long caseNumber, int claimantPercent) {
            harness.client(ServiceSim.operator()).call(new DecideCase(caseNumber, claimantPercent, "ordered"));
            harness.advance(Duration.ofMinutes(1));
        }

        void checkPolicies() {
            SampleRules.checkPolicies(harness.service(FrostCover.class), books());
        }

        void checkTenancies() {
            SampleRules.checkTenancies(harness.service(RentalDeposits.class), books());
        }

        void checkJobs() {
            SampleRules.checkJobs(harness.service(Transcripts.class), books());
        }

        private Books books() {
            return Books.of(List.of(alice, bob, carol));
        }
    }
}
