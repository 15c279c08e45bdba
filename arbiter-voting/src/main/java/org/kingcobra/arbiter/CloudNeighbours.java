package org.kingcobra.arbiter;

import com.google.protobuf.ByteString;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import org.kingcobra.bft.Context;
import org.kingcobra.bft.Context.DomainEvent;
import org.kingcobra.bft.EvidenceClass;
import org.kingcobra.bft.Ordered;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.fusion.service.AccusationKind;
import org.kingcobra.fusion.service.FusionConfig;
import org.kingcobra.fusion.service.FusionService;
import org.kingcobra.fusion.service.SensorAccused;
import org.kingcobra.mac.DoubleSpendAttempted;
import org.kingcobra.mac.Ledger;
import org.kingcobra.request.ProblemReported;
import org.kingcobra.request.RequestService;

/** The services of the cloud, as the arbiters see them: money, fusion and the market. */
public final class CloudNeighbours implements Neighbours {
    /** Where fines go: no signature verifies under this key, so nobody can spend them. */
    static final ClientId NOBODY = new ClientId(ByteString.copyFrom(new byte[ClientId.BYTES]));

    private static final String CONDUCT = "conduct at large, says";

    private final ClientId authority;

    /** @param authority who runs the group: statistics come before arbiters only from the channels that it owns */
    public CloudNeighbours(ClientId authority) {
        this.authority = authority;
    }

    /** What a problem report about no request in particular is about: each complainant has a case of their own, and spoils nobody's. */
    static Subject conduct(ClientId complainant) {
        return Subject.of(CONDUCT, HexFormat.of().formatHex(complainant.key().toByteArray()));
    }

    static boolean isConduct(Subject subject) {
        return subject.text().startsWith(CONDUCT);
    }

    @Override
    public Optional<Accusation> accusation(DomainEvent event, Context context) {
        if (event instanceof ProblemReported report) {
            return Optional.of(reported(report));
        }
        if (event instanceof SensorAccused sensor) {
            ClientId owner = context.service(FusionService.class)
                    .config(sensor.channel())
                    .map(FusionConfig::owner)
                    .orElse(sensor.sensor());
            return accuses(sensor, owner) ? Optional.of(accused(sensor, owner)) : Optional.empty();
        }
        return event instanceof DoubleSpendAttempted attempt ? Optional.of(proven(attempt)) : Optional.empty();
    }

    private static Accusation reported(ProblemReported report) {
        return new Accusation(
                Optional.of(report.complainant()),
                report.complainant(),
                report.accused(),
                report.request().map(RequestSubject::of).orElseGet(() -> conduct(report.complainant())),
                EvidenceClass.TESTIMONY,
                report.evidence().stream().map(Accusation.Item::statement).toList());
    }

    /**
     * Proof, and in a channel of the authority the contract test, which counts every disjoint reading and decides. The test is right only if
     * at most tau sensors are faulty. Any client can open a channel and fill it with keys of its own, so there the result is a note to the
     * channel's owner, as drift and a single disjoint reading are everywhere.
     */
    private boolean accuses(SensorAccused sensor, ClientId owner) {
        return sensor.evidenceClass() == EvidenceClass.PROOF
                || (sensor.kind() == AccusationKind.BROKEN_CONTRACT && owner.equals(authority));
    }

    private static Accusation accused(SensorAccused sensor, ClientId owner) {
        boolean isProof = sensor.evidenceClass() == EvidenceClass.PROOF;
        String kind = isProof ? SensorProofVerifier.KIND : words(sensor.kind());
        return new Accusation(
                Optional.empty(),
                owner,
                sensor.sensor(),
                SensorProofVerifier.subject(sensor.channel()),
                sensor.evidenceClass(),
                List.of(new Accusation.Item(kind, sensor.evidence(), !isProof)));
    }

    private static Accusation proven(DoubleSpendAttempted attempt) {
        return new Accusation(
                Optional.empty(),
                attempt.spender(),
                attempt.spender(),
                Subject.of("coin", Long.toString(attempt.coin().serial())),
                EvidenceClass.PROOF,
                List.of(Accusation.Item.of(DoubleSpendVerifier.KIND, attempt.evidence())));
    }

    @Override
    public Facts facts(CaseFile file, Context context) {
        return new Facts(
                RequestFacts.of(file, context.service(RequestService.class)),
                DisputedCoins.trails(file, context.service(Ledger.class)));
    }

    @Override
    public long fine(ClientId offender, long amountMax, Ordered cause, Context context) {
        return context.service(Ledger.class).fine(offender, NOBODY, amountMax, cause);
    }

    @Override
    public void refuse(ClientId offender, Context context) {
        context.service(RequestService.class).refuse(offender);
    }

    @Override
    public void readmit(ClientId offender, Context context) {
        context.service(RequestService.class).readmit(offender);
    }

    @Override
    public void notHeard(CaseFile file, Context context) {
        RequestSubject.request(file.charge().subject())
                .ifPresent(request -> file.complainants()
                        .forEach(complainant ->
                                context.service(RequestService.class).reopenReport(request, complainant)));
    }

    private static String words(Enum<?> constant) {
        return constant.name().toLowerCase(Locale.ROOT).replace('_', ' ');
    }
}
