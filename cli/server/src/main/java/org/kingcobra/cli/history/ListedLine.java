package org.kingcobra.cli.history;

import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.kingcobra.bft.Requester;
import org.kingcobra.bft.internal.execution.ServiceEffect;
import org.kingcobra.bft.internal.execution.untyped.DueWork;
import org.kingcobra.bft.internal.text.SafeText;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.cli.JsonObject;
import org.kingcobra.cli.JsonOutput;
import org.kingcobra.cli.JsonOutput.Raw;
import org.kingcobra.cli.group.OrderedRequest;

/** A command or a run of due work, with the nested calls and events that it has caused. */
record ListedLine(Cause cause, List<ShownEffect> effects, int omittedEffects) {
    private static final String INDENT = "  ";

    /** A client's id within an event's subject. */
    static final Pattern CLIENT = Pattern.compile("(?<![0-9a-f])[0-9a-f]{64}(?![0-9a-f])");

    /** The first line. */
    interface Cause {
        String type();

        String text();

        JsonObject json();
    }

    /** The members with which the JSON of a command or a run begins. */
    static JsonObject origin(
            long batch, Instant time, Optional<ClientId> caller, Optional<ClientId> key, Optional<String> party) {
        return new JsonObject()
                .with("batch", batch)
                .with("time", time)
                .with("caller", caller)
                .with("key", key)
                .with("party", party);
    }

    /** @param request the JSON of the timer's record, or of the expired key */
    record ShownRun(long batch, ServiceEffect.Run run, Requester owner, String kind, String type, String request)
            implements Cause {
        private Instant time() {
            return AuditedCall.instant(run.timeMicros());
        }

        private boolean hasClient() {
            return !run.client().equals(DueWork.NO_CLIENT);
        }

        @Override
        public String text() {
            return batch + " " + CallDecoder.TIME.format(time()) + " "
                    + (hasClient() ? CallDecoder.nameOf(owner) : "-") + " " + kind + " of " + run.service() + ": "
                    + OrderedRequest.word(type) + " " + request
                    + CallDecoder.outcome(run.reply(), CallDecoder.explanation(run.reply()));
        }

        @Override
        public JsonObject json() {
            Optional<ClientId> client = Optional.of(run.client()).filter(_ -> hasClient());
            return origin(batch, time(), client, Optional.empty(), owner.party())
                    .with("kind", kind)
                    .with("service", run.service())
                    .withAll(CallDecoder.jsonOf(type, request, run.reply(), CallDecoder.explanation(run.reply())))
                    .with("requestId", Optional.empty())
                    .with("isRepeat", false)
                    .with("proposal", Optional.empty());
        }
    }

    /** A nested call or an event, whose values are JSON. */
    sealed interface ShownEffect {
        String type();

        String text(String indent);

        JsonObject json();

        /** This effect, and all within it. */
        Stream<ShownEffect> flattened();
    }

    record ShownEvent(String service, String type, String subject, String event) implements ShownEffect {
        @Override
        public String text(String indent) {
            String about = CLIENT.matcher(subject).matches() ? subject.substring(0, 8) : SafeText.json(subject);
            return "\n" + indent + service + " publishes " + OrderedRequest.word(type)
                    + (subject.isEmpty() ? "" : " about " + about) + " " + event;
        }

        @Override
        public JsonObject json() {
            return new JsonObject()
                    .with("kind", "event")
                    .with("service", service)
                    .with("type", type)
                    .with("subject", Optional.of(subject).filter(text -> !text.isEmpty()))
                    .with("event", new Raw(event));
        }

        @Override
        public Stream<ShownEffect> flattened() {
            return Stream.of(this);
        }
    }

    record ShownCall(ServiceEffect.Call call, String type, String request, String answer, List<ShownEffect> effects)
            implements ShownEffect {
        @Override
        public String text(String indent) {
            return "\n" + indent + call.service() + " calls " + OrderedRequest.word(type) + " " + request
                    + CallDecoder.outcome(call.reply(), answer) + textOf(effects, indent + INDENT);
        }

        @Override
        public JsonObject json() {
            return new JsonObject()
                    .with("kind", "call")
                    .with("service", call.service())
                    .withAll(CallDecoder.jsonOf(type, request, call.reply(), answer))
                    .withEach("effects", effects, ShownEffect::json);
        }

        @Override
        public Stream<ShownEffect> flattened() {
            return Stream.concat(Stream.of(this), effects.stream().flatMap(ShownEffect::flattened));
        }
    }

    /** The types of the cause and of all its effects. */
    Stream<String> types() {
        return Stream.concat(
                Stream.of(cause.type()),
                effects.stream().flatMap(ShownEffect::flattened).map(ShownEffect::type));
    }

    String text() {
        return cause.text()
                + textOf(effects, INDENT)
                + (omittedEffects == 0 ? "" : "\n" + INDENT + "(and " + omittedEffects + " more about other clients)");
    }

    String json() {
        return JsonOutput.of(
                cause.json().withEach("effects", effects, ShownEffect::json).with("omittedEffects", omittedEffects));
    }

    private static String textOf(List<ShownEffect> effects, String indent) {
        return effects.stream().map(each -> each.text(indent)).collect(Collectors.joining());
    }
}
