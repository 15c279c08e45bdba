package org.kingcobra.arbiter;

import static org.kingcobra.bft.model.Invariants.check;

import com.google.protobuf.ByteString;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.kingcobra.arbiter.ArbiterContext.Turn;
import org.kingcobra.arbiter.Examiner.Examined;
import org.kingcobra.arbiter.tally.Judgement;
import org.kingcobra.arbiter.tally.Outcome;
import org.kingcobra.bft.EvidenceClass;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.model.ClientId;

/**
 * Takes accusations. Proof convicts at once; a complainant whose evidence does not verify has proved something against herself;
 * everything else opens a case, or joins the one that is open. A complainant hears why an accusation is refused. One of a service is never
 * refused, since that would refuse the command that brought the offence to light: it waits.
 */
final class Intake {
    private final ArbiterContext arbiters;
    private final Docket docket;
    private final Proceedings proceedings;
    private final Sentencing sentencing;

    Intake(ArbiterContext arbiters, Proceedings proceedings, Sentencing sentencing) {
        this.arbiters = arbiters;
        this.docket = arbiters.state().docket;
        this.proceedings = proceedings;
        this.sentencing = sentencing;
    }

    Reply accuse(Accusation accusation, Turn turn) {
        if (accusation.complainant().isPresent()) {
            return byComplainant(accusation, accusation.complainant().get(), turn);
        }
        byService(accusation, turn);
        return Reply.DONE;
    }

    /** More evidence of a party to an open case. */
    Reply submit(OpenCase open, Accusation.Item item, Turn turn) {
        CaseFile file = open.file();
        ClientId accused = file.charge().accused();
        if (!file.isParty(turn.client())) {
            return Reply.refused(ArbiterStatus.NOT_A_PARTY);
        }
        if (open.stage() != CaseStage.GATHERING) {
            return Reply.refused(ArbiterStatus.CASE_IS_CLOSED_FOR_EVIDENCE);
        }
        if (item.content().size() > Exhibit.CONTENT_BYTES_MAX) {
            return Reply.refused(ArbiterStatus.EXHIBIT_IS_TOO_LARGE);
        }
        boolean defends = turn.client().equals(accused);
        Accusation.Item brought = defends ? Accusation.Item.statement(item.content()) : item;
        Examined examined = arbiters.examiner().fromParticipant(accused, turn.client(), brought, turn.context());
        if (examined.isProof()) {
            return convict(accused, file.charge().subject(), examined, Optional.of(turn.client()), turn);
        }
        if (examined.exhibit().finding() == Finding.DOES_NOT_VERIFY) {
            return convictOfSlander(accused, file.charge().subject(), examined, turn);
        }
        if (file.holds(examined.exhibit())) {
            return Reply.refused(ArbiterStatus.EXHIBIT_IS_ON_FILE);
        }
        Optional<ClientId> submitter = Optional.of(turn.client());
        if (!file.hasRoomFor(submitter) || item.content().size() > file.bytesLeft(submitter)) {
            return Reply.refused(ArbiterStatus.CASE_FILE_IS_FULL);
        }
        docket.put(open.with(file.with(List.of(examined.exhibit()))));
        return Reply.DONE;
    }

    private Reply byComplainant(Accusation accusation, ClientId complainant, Turn turn) {
        if (complainant.equals(accusation.accused())) {
            return Reply.refused(ArbiterStatus.ACCUSES_HERSELF);
        }
        check(complainant.equals(turn.client()), "a report of %s in a command of %s", complainant, turn.client());
        List<Examined> examined = accusation.evidence().stream()
                .map(item -> arbiters.examiner().read(item.content()))
                .map(item ->
                        arbiters.examiner().fromParticipant(accusation.accused(), complainant, item, turn.context()))
                .toList();
        Optional<Examined> proof = examined.stream().filter(Examined::isProof).findFirst();
        if (proof.isPresent()) {
            return convict(accusation.accused(), accusation.subject(), proof.get(), Optional.of(complainant), turn);
        }
        Optional<Examined> unverified = examined.stream()
                .filter(one -> one.exhibit().finding() == Finding.DOES_NOT_VERIFY)
                .findFirst();
        if (unverified.isPresent()) {
            return convictOfSlander(accusation.accused(), accusation.subject(), unverified.get(), turn);
        }
        return testimony(accusation, complainant, exhibits(examined), turn);
    }

    private void byService(Accusation accusation, Turn turn) {
        List<Examined> examined = accusation.evidence().stream()
                .map(item -> arbiters.examiner()
                        .fromService(accusation.accused(), accusation.evidenceClass(), item, turn.context()))
                .toList();
        Optional<Examined> proof = examined.stream().filter(Examined::isProof).findFirst();
        if (proof.isPresent()) {
            convict(accusation.accused(), accusation.subject(), proof.get(), Optional.empty(), turn);
        } else {
            statistics(accusation, exhibits(examined), turn);
        }
    }

    private static List<Exhibit> exhibits(List<Examined> examined) {
        return examined.stream().map(Examined::exhibit).toList();
    }

    /** Convicts of what the proof proves, and ends an open case about the same. */
    private Reply convict(
            ClientId accused, Subject reported, Examined proof, Optional<ClientId> complainant, Turn turn) {
        Offence offence = proof.exhibit().finding() == Finding.PROVES ? Offence.MISCONDUCT : Offence.FAULTY_REPLICA;
        Charge charge = new Charge(accused, proof.subject(), EvidenceClass.PROOF, offence);
        boolean again = complainant.isEmpty() && !isServing(charge); // what a service sees, it sees for the first time
        if (isConvicted(charge) && !again) {
            return Reply.refused(ArbiterStatus.ALREADY_JUDGED);
        }
        List<OpenCase> open = openAbout(accused, reported);
        open.forEach(proceedings::discontinue);
        CaseFile file = open.stream()
                .findFirst()
                .map(OpenCase::file)
                .map(known -> known.withComplainant(complainant))
                .orElseGet(() -> newFile(charge, complainant));
        CaseFile proven = file.provenBy(proof.exhibit(), charge);
        CaseFile complete = proven.with(arbiters.neighbours().facts(proven, turn.context()));
        sentencing.pronounce(complete, Judgement.PROOF, List.of(), turn);
        return Reply.DONE;
    }

    /** The cases, of testimony first, that a proof about the same makes superfluous. */
    private List<OpenCase> openAbout(ClientId accused, Subject subject) {
        return Stream.of(EvidenceClass.TESTIMONY, EvidenceClass.STATISTICAL)
                .map(evidenceClass -> new Charge(accused, subject, evidenceClass, Offence.MISCONDUCT))
                .map(docket::open)
                .flatMap(Optional::stream)
                .toList();
    }

    /** The signed command with the false evidence in it is proof against its signer. */
    private Reply convictOfSlander(ClientId slandered, Subject reported, Examined evidence, Turn turn) {
        ClientId slanderer = turn.client();
        String about = HexFormat.of().formatHex(slandered.key().toByteArray()) + " " + reported;
        Subject subject = Subject.of("slander", about);
        Charge charge = new Charge(slanderer, subject, EvidenceClass.PROOF, Offence.SLANDER);
        if (isConvicted(charge)) {
            return Reply.refused(ArbiterStatus.ALREADY_JUDGED);
        }
        ByteString envelope = turn.command().origin().envelope();
        arbiters.state().work.spend(envelope.size() / ArbiterContext.BYTES_PER_STEP);
        Exhibit signed = Exhibit.of("signed report", Finding.PROVES, Optional.empty(), envelope);
        CaseFile file = newFile(charge, Optional.of(slandered)).with(List.of(evidence.exhibit()));
        sentencing.pronounce(file.provenBy(signed, charge), Judgement.PROOF, List.of(), turn);
        return Reply.DONE;
    }

    private Reply testimony(Accusation accusation, ClientId complainant, List<Exhibit> evidence, Turn turn) {
        Charge charge =
                new Charge(accusation.accused(), accusation.subject(), EvidenceClass.TESTIMONY, Offence.MISCONDUCT);
        Optional<OpenCase> open = docket.open(charge);
        Optional<ArbiterStatus> refusal = open.isPresent()
                ? refusalToJoin(open.get(), complainant)
                : refusalToOpen(charge, turn)
                        .or(() -> proceedings.begin(
                                newFile(charge, Optional.of(complainant)).with(evidence), accusation.patron(), turn));
        if (refusal.isPresent()) {
            return Reply.refused(refusal.get());
        }
        open.ifPresent(known -> docket.put(known.with(
                known.file().withComplainant(Optional.of(complainant)).with(evidence))));
        return Reply.DONE;
    }

    /**
     * What a service finds is counted also while its case is before the arbiters, or the charge rests. Only while the accused serves a
     * sentence for the same, it says nothing new.
     */
    private void statistics(Accusation accusation, List<Exhibit> evidence, Turn turn) {
        Charge charge =
                new Charge(accusation.accused(), accusation.subject(), EvidenceClass.STATISTICAL, Offence.MISCONDUCT);
        Optional<OpenCase> open = docket.open(charge);
        if (isServing(charge)) {
            return;
        }
        if (open.isEmpty()) {
            CaseFile file = newFile(charge, Optional.empty()).with(evidence);
            proceedings.begin(file, accusation.patron(), turn).ifPresent(full -> proceedings.notHeard(file, turn));
        } else if (open.get().stage() == CaseStage.GATHERING) {
            CaseFile file = open.get().file().withComplainant(Optional.empty()).with(evidence);
            proceedings.gather(open.get().with(file), turn);
        } else if (open.get().later().size() < CaseFile.ACCUSING_EXHIBITS_MAX) {
            CaseFile next = CaseFile.begin(open.get().id(), charge, Optional.empty())
                    .with(open.get().later())
                    .with(evidence);
            docket.put(open.get().withLater(next.exhibits()));
        }
    }

    private static Optional<ArbiterStatus> refusalToJoin(OpenCase open, ClientId complainant) {
        if (open.stage() != CaseStage.GATHERING) {
            return Optional.of(ArbiterStatus.CASE_IS_CLOSED_FOR_EVIDENCE);
        }
        // a complainant is a party and must be known as one, or might sit on the panel
        boolean unnamed =
                !open.file().isParty(complainant) && open.file().complainants().size() == CaseFile.COMPLAINANTS_MAX;
        return unnamed ? Optional.of(ArbiterStatus.TOO_MANY_COMPLAINANTS) : Optional.empty();
    }

    /** Testimony about one subject is heard once; about conduct at large, it may speak again after a while. */
    private Optional<ArbiterStatus> refusalToOpen(Charge charge, Turn turn) {
        long reopenMicros = arbiters.rules().windows().reopenMicros();
        return docket.judged(charge)
                .filter(judged -> !CloudNeighbours.isConduct(charge.subject())
                        || turn.nowMicros() < Math.addExact(judged.decidedMicros(), reopenMicros))
                .map(judged -> ArbiterStatus.ALREADY_JUDGED);
    }

    /** Whether the accused is refused service for this very charge. */
    private boolean isServing(Charge charge) {
        return docket.judged(charge)
                .filter(judged -> arbiters.state().sentences.isRunning(charge.accused(), judged.id()))
                .isPresent();
    }

    private boolean isConvicted(Charge charge) {
        return docket.judged(charge)
                .filter(judged -> judged.outcome() == Outcome.PROVEN)
                .isPresent();
    }

    private CaseFile newFile(Charge charge, Optional<ClientId> complainant) {
        return CaseFile.begin(docket.nextNumber(), charge, complainant);
    }
}
