package org.kingcobra.bft;

import static com.google.common.base.Preconditions.checkArgument;

import com.google.common.base.Splitter;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.ServiceLoader;
import java.util.TreeMap;
import org.kingcobra.bft.internal.text.CoreReason;
import org.kingcobra.bft.model.Reason;

/**
 * Statuses by code, for typed answers. A command may be refused by a service above the one that it was sent to, which that one's client
 * does not know. Services list their statuses as a {@link Catalog}, under {@code META-INF/services}.
 */
public final class Statuses {
    /** The statuses and reasons of one module. If two have the same code, the first one names it. */
    public interface Catalog {
        /** The statuses that travel by their code. */
        default List<Status> statuses() {
            return List.of();
        }

        /** The explanations that travel by their name. */
        default List<Reason> reasons() {
            return List.of();
        }
    }

    /** A code that no service on the class path has, such as one of a later version. */
    private record Unnamed(int code) implements Status {
        @Override
        public String name() {
            return "STATUS_" + code;
        }
    }

    /** A reason that travels by its name. */
    private record Named(String name) implements Status {
        @Override
        public int code() {
            return CoreStatus.REFUSED.code();
        }

        @Override
        public String toString() {
            return name;
        }
    }

    private static final String SEPARATOR = ": ";
    private static final Map<Integer, Status> BY_CODE = new TreeMap<>();
    private static final Map<String, Reason> REASONS = new TreeMap<>();

    static {
        Arrays.stream(CoreStatus.values()).forEach(status -> BY_CODE.put(status.code(), status));
        Arrays.stream(CoreReason.values()).forEach(reason -> REASONS.put(reason.name(), reason));
        for (Catalog catalog : ServiceLoader.load(Catalog.class, Statuses.class.getClassLoader())) {
            catalog.statuses().forEach(status -> BY_CODE.putIfAbsent(status.code(), status));
            catalog.reasons().forEach(reason -> REASONS.putIfAbsent(reason.name(), reason));
        }
    }

    private Statuses() {}

    /** The statuses of the library and of all catalogs, by ascending code. */
    public static List<Status> known() {
        return List.copyOf(BY_CODE.values());
    }

    /** The status of a reply of any service. An unknown code gets the name {@code STATUS_} and its number. */
    public static Status of(Reply reply) {
        if (reply.status() == CoreStatus.REFUSED.code()) {
            return new Named(
                    Splitter.on(SEPARATOR).split(reply.text()).iterator().next());
        }
        Status known = BY_CODE.get(reply.status());
        return known == null ? new Unnamed(reply.status()) : known;
    }

    /**
     * The status under which a constant travels: its own code if it has one, else its name.
     *
     * @throws IllegalArgumentException if its code is that of {@code DONE}, or is reserved for {@link CoreStatus}
     */
    public static Status of(Enum<?> reason) {
        if (!(reason instanceof Status coded)) {
            return new Named(reason.name());
        }
        checkArgument(coded.code() != CoreStatus.DONE.code(), "expected a reason to refuse, got %s", reason);
        checkArgument(
                coded.code() >= Status.FIRST_SERVICE_CODE || coded instanceof CoreStatus,
                "expected a code of at least %s for %s, or an enum that does not implement Status",
                Status.FIRST_SERVICE_CODE,
                reason);
        return coded;
    }

    static boolean matches(Status status, Enum<?> expected) {
        return expected instanceof Status coded
                ? status.code() == coded.code()
                : status instanceof Named && status.name().equals(expected.name());
    }

    /**
     * Replaces the signed form of each known {@link Reason} in a text by its sentence. The result is for people, and must not
     * enter a reply or the state.
     */
    public static String render(String signed) {
        return Reason.SignedForm.render(signed, name -> Optional.ofNullable(REASONS.get(name)));
    }

    static String explanationOf(Reply reply) {
        return render(signedExplanationOf(reply));
    }

    /** The text of a reply without the name of its status. It is the same in every release. */
    static String signedExplanationOf(Reply reply) {
        String text = reply.text();
        if (reply.status() != CoreStatus.REFUSED.code()) {
            return text;
        }
        int separator = text.indexOf(SEPARATOR);
        return separator < 0 ? "" : text.substring(separator + SEPARATOR.length());
    }
}
