package org.kingcobra.arbiter;

import com.google.protobuf.ByteString;
import java.util.Optional;
import java.util.function.Function;
import org.kingcobra.arbiter.ArbiterContext.Turn;
import org.kingcobra.arbiter.Sentences.Sentence;
import org.kingcobra.arbiter.wire.DocketPage;
import org.kingcobra.arbiter.wire.LiftSentence;
import org.kingcobra.arbiter.wire.SentenceEntry;
import org.kingcobra.arbiter.wire.SentenceList;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.model.ClientId;

/** Keeps the roll and lifts sentences for the authority, and lets anybody read what is on file. */
final class ArbiterRoll {
    /** Cases on one page of the docket. */
    static final int PAGE_CASES_MAX = 64;

    private final ArbiterContext arbiters;
    private final ArbiterState state;

    ArbiterRoll(ArbiterContext arbiters) {
        this.arbiters = arbiters;
        state = arbiters.state();
    }

    Reply enrol(ByteString key, Turn turn) {
        return ofAuthority(key, turn, arbiter -> {
            if (state.isEnrolled(arbiter)) {
                return Reply.refused(ArbiterStatus.ALREADY_ENROLLED);
            }
            if (state.roll().size() >= ArbiterState.ROLL_MAX) {
                return Reply.refused(ArbiterStatus.ROLL_IS_FULL);
            }
            state.enrol(arbiter, turn.command().sequence());
            return Reply.DONE;
        });
    }

    Reply strikeOff(ByteString key, Turn turn) {
        return ofAuthority(key, turn, arbiter -> {
            if (!state.isEnrolled(arbiter)) {
                return Reply.refused(ArbiterStatus.NOT_ENROLLED);
            }
            state.strikeOff(arbiter);
            return Reply.DONE;
        });
    }

    Reply liftSentence(LiftSentence lift, Turn turn) {
        String reason = lift.getReason();
        if (reason.isBlank() || reason.length() > ArbiterCommands.REASON_CHARACTERS_MAX || lift.getCaseId() < 1) {
            return Reply.malformed(
                    "expected a case, and a reason of 1 to " + ArbiterCommands.REASON_CHARACTERS_MAX + " characters");
        }
        return ofAuthority(lift.getClient(), turn, client -> {
            CaseId id = new CaseId(lift.getCaseId());
            if (!state.sentences.isRunning(client, id)) {
                return Reply.refused(ArbiterStatus.NO_SENTENCE);
            }
            state.sentences.lift(client, id, turn);
            state.docket
                    .verdict(id)
                    .map(verdict -> verdict.with(new Verdict.Lifted(reason, turn.nowMicros())))
                    .ifPresent(lifted -> {
                        state.docket.replace(lifted);
                        turn.context().publish(ArbiterService.VERDICTS_TOPIC, ArbiterCodecs.VERDICT.encode(lifted));
                    });
            return Reply.DONE;
        });
    }

    /** The sentences that somebody serves. */
    Reply readSentences(ByteString key) {
        if (key.size() != ClientId.BYTES) {
            return Reply.malformed("expected a public key of 32 bytes, got " + key.size());
        }
        SentenceList.Builder list = SentenceList.newBuilder();
        for (Sentence sentence : state.sentences.of(new ClientId(key))) {
            list.addSentences(SentenceEntry.newBuilder()
                    .setCaseId(sentence.id().number())
                    .setUntilMicros(state.sentences.end(state.sentences.beganMicros(sentence))));
        }
        return Reply.done(list.build().toByteString());
    }

    Reply readVerdict(long number) {
        Optional<Verdict> verdict = number < 1 ? Optional.empty() : state.docket.verdict(new CaseId(number));
        return verdict.map(found -> Reply.done(ArbiterCodecs.VERDICT.encode(found)))
                .orElseGet(() -> Reply.refused(ArbiterStatus.VERDICT_UNKNOWN));
    }

    Reply readDocket(long from) {
        DocketPage.Builder page = DocketPage.newBuilder();
        state.docket.openCases().tailMap(new CaseId(Math.max(1, from)), true).values().stream()
                .limit(PAGE_CASES_MAX)
                .forEach(open -> page.addCases(Proceedings.notice(open)));
        state.roll().forEach(arbiter -> page.addRoll(arbiter.key()));
        page.setNotHeard(state.docket.notHeard());
        return Reply.done(page.build().toByteString());
    }

    private Reply ofAuthority(ByteString key, Turn turn, Function<ClientId, Reply> action) {
        if (key.size() != ClientId.BYTES) {
            return Reply.malformed("expected a public key of 32 bytes, got " + key.size());
        }
        return turn.client().equals(arbiters.rules().authority())
                ? action.apply(new ClientId(key))
                : Reply.refused(ArbiterStatus.NOT_THE_AUTHORITY);
    }
}
