package org.kingcobra.bft.internal.schema;

import java.util.List;
import java.util.function.BinaryOperator;
import org.kingcobra.bft.internal.text.CoreReason;

/** The text of the refusal {@code TYPES_DIFFER}. A replica writes its own types, and the client finds the difference. */
public final class TypeCheck {
    /**
     * With this before its name, a request or an event only asks whether the client's types fit. If they do, the reply is
     * {@code UNKNOWN_REQUEST}. No class has such a name.
     */
    public static final String QUESTION = "kingcobra.CheckTypes/";

    /** The subject of the refusal if the answer's type differs. Other subjects are the names of requests and events. */
    public static final String ANSWER = "";

    private TypeCheck() {}

    /** A replica's explanation. */
    public static String refusal(String subject, String layout) {
        return subject.equals(ANSWER)
                ? CoreReason.ANSWER_TYPES.with(subject, layout)
                : CoreReason.GROUP_TYPES.with(subject, layout);
    }

    /**
     * Turns a replica's explanation into one that names the difference.
     *
     * @param difference takes the subject and the group's layout of it
     */
    public static String explain(String refusal, BinaryOperator<String> difference) {
        List<String> arguments = CoreReason.GROUP_TYPES
                .argumentsIn(refusal)
                .or(() -> CoreReason.ANSWER_TYPES.argumentsIn(refusal))
                .orElse(List.of());
        if (arguments.size() != 2) {
            return CoreReason.render(refusal);
        }
        String subject = arguments.get(0);
        return "this program's types of " + (subject.equals(ANSWER) ? "the answer" : subject)
                + " differ from the group's: "
                + difference.apply(subject, arguments.get(1))
                + ". Build it with the service's records, where each addition comes last and has @Since, "
                + "and each changed field has @Renamed or @Widened";
    }
}
