package org.kingcobra.cli.history;

import com.google.common.collect.Lists;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.kingcobra.bft.Requester;
import org.kingcobra.bft.internal.execution.ServiceEffect;
import org.kingcobra.bft.internal.execution.untyped.DueWork;
import org.kingcobra.bft.internal.text.SafeText;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.cli.JsonOutput;
import org.kingcobra.cli.JsonOutput.Inline;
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

        CauseJson json();
    }

    record CauseJson(
            long batch,
            Instant time,
            Optional<ClientId> caller,
            Optional<ClientId> key,
            Optional<String> party,
            String kind,
            @Nullable String service,
            Inline call,
            Optional<String> requestId,
            boolean isRepeat,
            Optional<Long> proposal) {}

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
        public CauseJson json() {
            Inline call = CallDecoder.jsonOf(type, request, run.reply(), CallDecoder.explanation(run.reply()));
            return new CauseJson(
                    batch,
                    time(),
                    Optional.of(run.client()).filter(_ -> hasClient()),
                    Optional.empty(),
                    owner.party(),
                    kind,
                    run.service(),
                    call,
                    Optional.empty(),
                    false,
                    Optional.empty());
        }
    }

    /** A nested call or an event, whose values are JSON. */
    sealed interface ShownEffect {
        String type();

        String text(String indent);

        Record json();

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
        public Record json() {
            record Json(String kind, String service, String type, Optional<String> subject, Raw event) {}
            return new Json(
                    "event", service, type, Optional.of(subject).filter(text -> !text.isEmpty()), new Raw(event));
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
        public Record json() {
            record Json(String kind, String service, Inline call, List<Record> effects) {}
            return new Json(
                    "call",
                    call.service(),
                    CallDecoder.jsonOf(type, request, call.reply(), answer),
                    Lists.transform(effects, ShownEffect::json));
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
        record Json(Inline cause, List<Record> effects, int omittedEffects) {}
        return JsonOutput.of(
                new Json(new Inline(cause.json()), Lists.transform(effects, ShownEffect::json), omittedEffects));
    }

    private static String textOf(List<ShownEffect> effects, String indent) {
        return effects.stream().map(each -> each.text(indent)).collect(Collectors.joining());
    }
}
