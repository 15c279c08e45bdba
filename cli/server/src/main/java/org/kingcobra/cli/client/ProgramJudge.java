package org.kingcobra.cli.client;

import com.google.common.base.Ascii;
import com.google.protobuf.ByteString;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.kingcobra.bft.internal.text.SafeText;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.cli.JsonOutput;
import org.kingcobra.court.Matter;
import org.kingcobra.court.MoneyTrail;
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
                        + program.command().get(0) + ", got " + SafeText.of(answer)));
    }

    private record Json(
            String offense,
            ClientId claimant,
            ClientId accused,
            String subject,
            @Nullable Integer type,
            @Nullable String request,
            ByteString requestBase64,
            @Nullable String reply,
            @Nullable ByteString replyBase64,
            @Nullable MoneyTrail money) {}

    private static String json(Matter matter) {
        return JsonOutput.of(new Json(
                matter.offense(),
                matter.claimant(),
                matter.accused(),
                matter.subject(),
                matter.type().map(type -> type.number()).orElse(null),
                text(matter.request()),
                matter.request(),
                matter.reply().map(ProgramJudge::text).orElse(null),
                matter.reply().orElse(null),
                matter.money().orElse(null)));
    }

    private static @Nullable String text(ByteString bytes) {
        return bytes.isValidUtf8() ? bytes.toStringUtf8() : null;
    }
}
