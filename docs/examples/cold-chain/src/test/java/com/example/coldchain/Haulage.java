package com.example.coldchain;

import org.kingcobra.bft.service.Services;
import org.kingcobra.bft.testing.ConsortiumSetup;
import org.kingcobra.court.testing.SimulatedArbiters;
import org.kingcobra.fusion.testing.SimulatedSensors;
import org.kingcobra.mac.testing.FundedLedger;

/** The consortium of the simulation, of the test on a real group, and of the benchmark. */
public final class Haulage {
    static final long FUNDS = 400_000_000_000_000_000L; // A percentage of this amount can overflow.

    public static final ConsortiumSetup SETUP = ConsortiumSetup.ofParties("farm", "haulier", "insurer", "port")
            .withClient("shipper", "farm")
            .withClient("carrier", "haulier")
            .with(FundedLedger.giving(FUNDS))
            .with(SimulatedSensors.between(-2, 6).withFaulty(1))
            .with(SimulatedArbiters.of(7).withFaulty(2).withRules(rules -> rules.withFeePerSeat(0)))
            .with(Services.mount(ColdChain::new));

    private Haulage() {}
}
