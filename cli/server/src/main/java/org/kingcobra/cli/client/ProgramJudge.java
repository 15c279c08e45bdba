package org.kingcobra.cli.client;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import com.google.common.base.Ascii;
import com.google.protobuf.ByteString;
import java.io.IOException;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.util.stream.Stream;
import org.kingcobra.bft.internal.text.SafeText;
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
                        + program.command().get(0) + ", got " + SafeText.of(answer)));
    }

    private static String json(Matter matter) {
        StringWriter text = new StringWriter();
        try (JsonGenerator json = new JsonFactory().createGenerator(text)) {
            json.setHighestNonEscapedChar('~');
            json.writeStartObject();
            json.writeStringField("offence", matter.offence());
            json.writeStringField("claimant", AddressBook.hex(matter.claimant()));
            json.writeStringField("accused", AddressBook.hex(matter.accused()));
            json.writeStringField("subject", matter.subject());
            if (matter.type().isPresent()) {
                json.writeNumberField("type", matter.type().get().number());
            }
            write(json, "request", matter.request());
            if (matter.reply().isPresent()) {
                write(json, "reply", matter.reply().get());
            }
            json.writeEndObject();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return text.toString();
    }

    private static void write(JsonGenerator json, String name, ByteString bytes) throws IOException {
        if (bytes.isValidUtf8()) {
            json.writeStringField(name, bytes.toStringUtf8());
        }
        json.writeBinaryField(name + "Base64", bytes.toByteArray());
    }
}
