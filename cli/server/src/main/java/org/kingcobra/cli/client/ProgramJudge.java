package org.kingcobra.cli.client;

import com.google.common.base.Ascii;
import com.google.protobuf.ByteString;
import java.util.Optional;
import java.util.stream.Stream;
import org.kingcobra.bft.internal.text.SafeText;
import org.kingcobra.cli.JsonObject;
import org.kingcobra.cli.JsonOutput;
import org.kingcobra.court.Matter;
import org.kingcobra.court.Panel.Vote;
import org.kingcobra.court.client.Judge;

/** A judge that passes each matter to a program as one JSON object, and reads {@code uphold}, {@code reject} or {@code abstain}. */
record ProgramJudge(ExternalProgram program) implements Judge {
    private static final int ANSWER_BYTES_MAX = 1_024;

    @Override
    public Vote judge(Matter matter) {
        String answer = program.run(ByteString.copyFromUtf8(json(matter) + "\n"), ANSWER_BYTES_MAX)
                .toStringUtf8()
                .strip();
        return Stream.of(Vote.values())
                .filter(vote -> Ascii.equalsIgnoreCase(vote.name(), answer))
                .findFirst()
                .orElseThrow(() -> new ExternalProgram.ProgramFailedException("expected uphold, reject or abstain from "
                        + program.command().getFirst() + ", got " + SafeText.of(answer)));
    }

    private static String json(Matter matter) {
        return JsonOutput.of(new JsonObject()
                .with("offense", matter.offense())
                .with("claimant", matter.claimant())
                .with("accused", matter.accused())
                .with("subject", matter.subject())
                .withPresent("type", matter.type().map(type -> type.number()))
                .withPresent("request", text(matter.request()))
                .with("requestBase64", matter.request())
                .withPresent("reply", matter.reply().flatMap(ProgramJudge::text))
                .withPresent("replyBase64", matter.reply())
                .withPresent("money", matter.money()));
    }

    private static Optional<String> text(ByteString bytes) {
        return Optional.of(bytes).filter(ByteString::isValidUtf8).map(ByteString::toStringUtf8);
    }
}
