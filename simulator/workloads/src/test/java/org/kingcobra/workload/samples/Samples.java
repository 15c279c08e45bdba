package org.kingcobra.workload.samples;

import java.util.List;
import org.kingcobra.fusion.testing.SimulatedSensors;
import org.kingcobra.sim.junit.Sim;

/** The tests of the sample services, as a user would write them: with no generator, and no condition that guides the search. */
final class Samples {
    private Samples() {}

    /** @param bug the simple name of a service and a constant of its {@code Bug}, as in {@code FrostCover.NONE} */
    static void describe(Sim sim, String bug) {
        String constant = bug.substring(bug.indexOf('.') + 1);
        switch (bug.substring(0, bug.indexOf('.'))) {
            case "FrostCover" -> describe(sim, FrostCover.Bug.valueOf(constant));
            case "RentalDeposits" -> describe(sim, RentalDeposits.Bug.valueOf(constant));
            default -> describe(sim, Transcripts.Bug.valueOf(constant));
        }
    }

    private static void describe(Sim sim, FrostCover.Bug bug) {
        sim.service(service -> new FrostCover(service, bug))
                .with(Books.ledger())
                .with(SimulatedSensors.between(-2, 6).withFaulty(1))
                .setUpEachClient(Books::funding)
                .always((cover, group) -> SampleRules.checkPolicies(cover, Books.of(group, List.of())))
                .after(FrostCover.WithdrawCover.class, call -> {
                    if (call.answer().isDone()) {
                        FrostCover cover = call.after().service(FrostCover.class);
                        SampleRules.checkWithdrawal(
                                cover.policy(call.request().policy()),
                                call.caller().client());
                    }
                });
    }

    private static void describe(Sim sim, RentalDeposits.Bug bug) {
        sim.service(service -> new RentalDeposits(service, bug))
                .with(Books.ledger())
                .with(Books.arbiters())
                .setUpEachClient(Books::funding)
                .always((deposits, group) -> SampleRules.checkTenancies(deposits, Books.of(group, List.of())))
                .after(RentalDeposits.ProposeDeduction.class, call -> {
                    if (call.answer().isDone()) {
                        RentalDeposits before = call.before().service(RentalDeposits.class);
                        SampleRules.checkProposal(
                                before.tenancy(call.request().tenancy()),
                                call.caller().client());
                    }
                });
    }

    private static void describe(Sim sim, Transcripts.Bug bug) {
        sim.service(service -> new Transcripts(service, bug))
                .with(Books.ledger())
                .with(Books.arbiters())
                .with(new SimulatedTypists())
                .setUpEachClient(Books::funding)
                .always((bureau, group) -> SampleRules.checkJobs(bureau, Books.of(group, SimulatedTypists.KEYS)))
                .after(Transcripts.CancelJob.class, call -> {
                    if (call.answer().isDone()) {
                        Transcripts before = call.before().service(Transcripts.class);
                        SampleRules.checkCancellation(
                                before.job(call.request().job()), call.caller().client());
                    }
                });
    }
}
