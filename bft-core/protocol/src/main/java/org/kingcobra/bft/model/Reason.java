package org.kingcobra.bft.model;

import static com.google.common.base.Preconditions.checkArgument;

import java.lang.constant.Constable;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.StringJoiner;
import java.util.function.Function;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * An explanation by the library itself, whose wording may change between releases.
 *
 * <p>Replicas sign their replies, and compare them when they replay the log. A sentence in a reply could therefore never be
 * reworded. So a reply holds only the name of a reason and its arguments, and the reader turns them into a sentence:
 *
 * <pre>{@code
 * Reply reply = Reply.refused(CoreStatus.UNKNOWN_REQUEST, CoreReason.NO_HANDLER.with("Pay"));
 * reply.text();        // kingcobra.NO_HANDLER("Pay")
 * reply.explanation(); // no active service handles Pay
 * }</pre>
 *
 * <p>Each module lists its reasons in one enum. A reason's name and arguments never change.
 * Any service can write such a text, so a program must decide by a reply's status, and never by its reason alone.
 */
public interface Reason {
    /** The name of the enum constant, which is unique among all modules. */
    String name();

    /** The sentence for people. {@code {0}} stands for the first argument, {@code {1}} for the second, and so on. */
    String sentence();

    /**
     * The signed form of this reason, to be used as the explanation of a refusal.
     *
     * @param arguments at most eight integers, enum constants or strings. A string is a name, an id or a user's own text. It is
     *     never a phrase of the library, the message of an exception, or a {@code toString} that may change
     */
    default String with(Constable... arguments) {
        return SignedForm.write(name(), arguments);
    }

    /** The arguments, if the text is exactly one signed form of this reason. */
    default Optional<List<String>> argumentsIn(String text) {
        Matcher form = SignedForm.REASON.matcher(text);
        return form.matches() && form.group(1).equals(name())
                ? Optional.of(SignedForm.argumentsOf(form))
                : Optional.empty();
    }

    /** The syntax {@code kingcobra.NAME("first", "second")}. In an argument, a backslash precedes each quote and backslash. */
    final class SignedForm {
        /** This bound keeps a search linear in the length of any text. */
        private static final int ARGUMENTS_MAX = 8;

        private static final Pattern ARGUMENT = Pattern.compile("\"(?:[^\"\\\\]++|\\\\[\"\\\\])*+\"");
        private static final Pattern REASON = Pattern.compile(
                "kingcobra\\.([A-Z0-9_]++)\\((?:" + ARGUMENT.pattern() + "(?:, )?){0," + ARGUMENTS_MAX + "}+\\)");
        private static final Pattern ESCAPE = Pattern.compile("\\\\(.)");
        private static final Pattern PLACEHOLDER = Pattern.compile("\\{(\\d)}");

        private SignedForm() {}

        private static String write(String name, Constable... arguments) {
            checkArgument(arguments.length <= ARGUMENTS_MAX, "expected at most %s arguments", ARGUMENTS_MAX);
            StringJoiner form = new StringJoiner(", ", "kingcobra." + name + "(", ")");
            for (Constable argument : arguments) {
                String text = argument instanceof Enum<?> constant ? constant.name() : argument.toString();
                form.add('"' + text.replace("\\", "\\\\").replace("\"", "\\\"") + '"');
            }
            return form.toString();
        }

        /**
         * Replaces each signed form in a text by its sentence. A form stays as it is if its reason is unknown or lacks an
         * argument. Arguments are not searched for further forms.
         *
         * @param reasons finds a reason by its name
         */
        public static String render(String text, Function<String, Optional<? extends Reason>> reasons) {
            return REASON.matcher(text)
                    .replaceAll(form -> Matcher.quoteReplacement(reasons.apply(form.group(1))
                            .flatMap(reason -> fill(reason.sentence(), argumentsOf(form)))
                            .orElse(form.group())));
        }

        private static Optional<String> fill(String sentence, List<String> arguments) {
            Matcher places = PLACEHOLDER.matcher(sentence);
            return places.results().allMatch(place -> indexOf(place) < arguments.size())
                    ? Optional.of(places.replaceAll(place -> Matcher.quoteReplacement(arguments.get(indexOf(place)))))
                    : Optional.empty();
        }

        private static int indexOf(MatchResult placeholder) {
            return Integer.parseInt(placeholder.group(1));
        }

        private static List<String> argumentsOf(MatchResult form) {
            List<String> arguments = new ArrayList<>();
            Matcher argument = ARGUMENT.matcher(form.group());
            while (argument.find()) {
                String quoted = argument.group();
                arguments.add(
                        ESCAPE.matcher(quoted.substring(1, quoted.length() - 1)).replaceAll("$1"));
            }
            return arguments;
        }
    }
}
