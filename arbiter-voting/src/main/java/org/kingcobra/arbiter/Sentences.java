package org.kingcobra.arbiter;

import com.google.protobuf.ByteString;
import java.nio.ByteBuffer;
import java.util.List;
import org.kingcobra.arbiter.ArbiterContext.Turn;
import org.kingcobra.arbiter.Remembered.Span;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.state.Codec;
import org.kingcobra.bft.state.MalformedStateException;
import org.kingcobra.bft.state.StateSpace;

/** Who is refused service, by which verdict and since when: until the term is over or the authority lifts it. */
final class Sentences {
    /** Sentences that run at a time; beyond, those of people with least at stake end. */
    static final int SENTENCES_MAX = 8_192;
    /** Sentences whose end one advance of agreed time notices. */
    private static final int ENDED_PER_CALL_MAX = 64;

    private final Neighbours neighbours;
    private final long termMicros;
    /** With the agreed time at which each began. */
    private final Remembered<Sentence, Long> running;

    /** One verdict's refusal of somebody. */
    record Sentence(ClientId target, CaseId id) implements Comparable<Sentence> {
        static final Codec<Sentence> CODEC = new Codec<>() {
            @Override
            public ByteString encode(Sentence value) {
                return value.target.key().concat(LONG.encode(value.id.number()));
            }

            @Override
            public Sentence decode(ByteString bytes) throws MalformedStateException {
                if (bytes.size() != ClientId.BYTES + Long.BYTES) {
                    throw new MalformedStateException("expected a client and a case, got " + bytes.size() + " bytes");
                }
                ByteBuffer number = bytes.substring(ClientId.BYTES).asReadOnlyByteBuffer();
                return new Sentence(
                        new ClientId(bytes.substring(0, ClientId.BYTES)), Docket.positive(number.getLong()));
            }
        };

        @Override
        public int compareTo(Sentence other) {
            int byTarget = target.compareTo(other.target);
            return byTarget != 0 ? byTarget : id.compareTo(other.id);
        }
    }

    Sentences(StateSpace state, ArbiterRules rules, Neighbours neighbours) {
        this.neighbours = neighbours;
        this.termMicros = rules.windows().refusalMicros();
        running = new Remembered<>(state, "sentences", Sentence.CODEC, Codec.LONG, new Span(SENTENCES_MAX, termMicros));
    }

    /** When a sentence that begins now ends; {@link OpenCase#CLOCK_UNKNOWN} if there is no agreed time yet. */
    long end(long beginMicros) {
        return beginMicros == OpenCase.CLOCK_UNKNOWN ? OpenCase.CLOCK_UNKNOWN : Math.addExact(beginMicros, termMicros);
    }

    void begin(ClientId target, CaseId id, Turn turn) {
        running.put(
                new Sentence(target, id),
                turn.nowMicros(),
                target,
                turn,
                (sentence, unused) -> readmitIfFree(sentence.target(), turn));
        neighbours.refuse(target, turn.context());
    }

    boolean isRunning(ClientId target, CaseId id) {
        return running.get(new Sentence(target, id)).isPresent();
    }

    void lift(ClientId target, CaseId id, Turn turn) {
        running.remove(new Sentence(target, id));
        readmitIfFree(target, turn);
    }

    /** Somebody's running sentences, by case. */
    List<Sentence> of(ClientId target) {
        Sentence first = new Sentence(target, new CaseId(1));
        Sentence last = new Sentence(target, new CaseId(Long.MAX_VALUE));
        return List.copyOf(running.view().subMap(first, true, last, true).keySet());
    }

    long beganMicros(Sentence sentence) {
        return running.get(sentence).orElseThrow();
    }

    void onTime(Turn turn) {
        running.forgetOld(turn, ENDED_PER_CALL_MAX, (sentence, unused) -> readmitIfFree(sentence.target(), turn));
    }

    private void readmitIfFree(ClientId target, Turn turn) {
        if (!running.concerns(target)) {
            neighbours.readmit(target, turn.context());
        }
    }
}
