package org.kingcobra.cli.bench;

import com.google.common.base.Throwables;
import com.google.common.reflect.TypeToken;
import java.lang.reflect.Constructor;
import java.lang.reflect.Modifier;
import java.util.Comparator;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.kingcobra.bench.load.Failures;
import org.kingcobra.bft.Client;
import org.kingcobra.bft.CoreStatus;
import org.kingcobra.bft.RefusedException;
import org.kingcobra.bft.testing.NamedClients;
import org.kingcobra.cli.ServiceOptions;
import org.kingcobra.cli.UsageException;

/**
 * The class of {@code --operation}. Each client has one instance, which many threads call.
 *
 * @param hasRoles whether an instance takes {@link NamedClients} instead of one client
 */
record UserOperation(Constructor<?> constructor, boolean hasRoles) {
    static final String FORM =
            "a public class that implements Consumer<Client>, or Consumer<NamedClients> to act in several roles";

    static UserOperation load(String name, ServiceOptions classes) {
        try {
            Class<?> type = classes.loadClass(name);
            boolean hasRoles = !consumes(type, Client.class) && consumes(type, NamedClients.class);
            Class<?> subject = hasRoles ? NamedClients.class : Client.class;
            boolean fits = Modifier.isPublic(type.getModifiers()) && consumes(type, subject);
            return Stream.of(type.getConstructors())
                    .filter(each -> fits
                            && (each.getParameterCount() == 0
                                    || List.of(each.getParameterTypes()).equals(List.of(subject))))
                    .max(Comparator.comparingInt(Constructor::getParameterCount))
                    .map(constructor -> new UserOperation(constructor, hasRoles))
                    .orElseThrow(() -> new UsageException("invalid --operation " + name + ": expected " + FORM
                            + ", with a public constructor that takes a " + subject.getSimpleName() + " or nothing"));
        } catch (ClassNotFoundException | LinkageError e) {
            throw cannotLoad(name, e);
        }
    }

    private static boolean consumes(Class<?> type, Class<?> argument) {
        return Consumer.class.isAssignableFrom(type)
                && TypeToken.of(type)
                        .resolveType(Consumer.class.getTypeParameters()[0])
                        .getRawType()
                        .isAssignableFrom(argument);
    }

    static UsageException cannotLoad(String name, Throwable thrown) {
        return new UsageException(
                "cannot load " + name + ": check the name, and specify its jars or folders with --class-path ("
                        + Throwables.getRootCause(thrown) + ")");
    }

    /** Creates the instance for a client or a set of roles, and calls it once, so that a class that cannot work fails before the measurement. */
    @SuppressWarnings("unchecked") // load has checked the type
    Runnable prepare(Object subject) {
        String name = constructor.getName();
        Consumer<Object> instance;
        try {
            instance = (Consumer<Object>)
                    (constructor.getParameterCount() == 0
                            ? constructor.newInstance()
                            : constructor.newInstance(subject));
        } catch (ReflectiveOperationException e) {
            throw new UsageException("the constructor of " + name + " has failed: " + Throwables.getRootCause(e));
        }
        Runnable call = () -> instance.accept(subject);
        switch (Failures.of(call).orElse(null)) {
            case LinkageError error -> throw cannotLoad(name, error);
            case UsageException unknownRole -> throw unknownRole;
            case RefusedException refusal
            when Stream.of(CoreStatus.UNKNOWN_REQUEST, CoreStatus.UNKNOWN_SERVICE, CoreStatus.TYPES_DIFFER)
                    .anyMatch(refusal::is) ->
                throw new UsageException(name + " does not fit the group's services (" + refusal.getMessage()
                        + "): check --config, --service and --class-path");
            case null, default -> {}
        }
        return call;
    }
}
