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
import org.kingcobra.cli.ServiceOptions;
import org.kingcobra.cli.UsageException;

/** The class of {@code --operation}. Each client has one instance, which many threads call. */
record UserOperation(Constructor<?> constructor) {
    static final String FORM = "a public class that implements Consumer<Client> and calls the service";

    static UserOperation load(String name, ServiceOptions classes) {
        try {
            Class<?> type = classes.loadClass(name);
            boolean fits = Modifier.isPublic(type.getModifiers())
                    && Consumer.class.isAssignableFrom(type)
                    && TypeToken.of(type)
                            .resolveType(Consumer.class.getTypeParameters()[0])
                            .getRawType()
                            .isAssignableFrom(Client.class);
            return Stream.of(type.getConstructors())
                    .filter(each -> fits
                            && (each.getParameterCount() == 0
                                    || List.of(each.getParameterTypes()).equals(List.of(Client.class))))
                    .max(Comparator.comparingInt(Constructor::getParameterCount))
                    .map(UserOperation::new)
                    .orElseThrow(() -> new UsageException("invalid --operation " + name + ": expected " + FORM
                            + ", with a public constructor that takes a Client or nothing"));
        } catch (ClassNotFoundException | LinkageError e) {
            throw cannotLoad(name, e);
        }
    }

    private static UsageException cannotLoad(String name, Throwable thrown) {
        return new UsageException(
                "cannot load " + name + ": check the name, and specify its jars or folders with --class-path ("
                        + Throwables.getRootCause(thrown) + ")");
    }

    /** Creates a client's instance and calls it once, so that a class that cannot work fails before the measurement. */
    @SuppressWarnings("unchecked") // load has checked the type
    Runnable prepare(Client client) {
        String name = constructor.getName();
        Consumer<Client> instance;
        try {
            instance = (Consumer<Client>)
                    (constructor.getParameterCount() == 0
                            ? constructor.newInstance()
                            : constructor.newInstance(client));
        } catch (ReflectiveOperationException e) {
            throw new UsageException("the constructor of " + name + " has failed: " + Throwables.getRootCause(e));
        }
        Runnable call = () -> instance.accept(client);
        Throwable failure = Failures.of(call).orElse(null);
        if (failure instanceof LinkageError) {
            throw cannotLoad(name, failure);
        } else if (failure instanceof RefusedException refusal
                && Stream.of(CoreStatus.UNKNOWN_REQUEST, CoreStatus.UNKNOWN_SERVICE, CoreStatus.TYPES_DIFFER)
                        .anyMatch(refusal::is)) {
            throw new UsageException(name + " does not fit the group's services (" + refusal.getMessage()
                    + "): check --config, --service and --class-path");
        }
        return call;
    }
}
