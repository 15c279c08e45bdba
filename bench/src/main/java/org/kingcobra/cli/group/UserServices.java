package org.kingcobra.cli.group;

import com.google.common.base.Splitter;
import com.google.common.base.Throwables;
import java.io.File;
import java.net.MalformedURLException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.kingcobra.bft.Mount;
import org.kingcobra.bft.StateMachine;
import org.kingcobra.cli.SafeText;
import org.kingcobra.cli.UsageException;

/** Loads the class that {@code replica --service} names. */
final class UserServices {
    private UserServices() {}

    static List<Mount> load(String name, String classPath) throws UsageException {
        try {
            ClassLoader loader = loader(classPath);
            Thread.currentThread()
                    .setContextClassLoader(loader); // The replica's threads inherit it, for ServiceLoader.
            Class<?> type = Class.forName(name, true, loader);
            Object made = instance(type);
            if (made instanceof StateMachine) {
                return List.of(Mount.of(() -> (StateMachine) instance(type)));
            }
            if (made instanceof Supplier<?> supplier
                    && supplier.get() instanceof List<?> mounts
                    && mounts.stream().allMatch(Mount.class::isInstance)) {
                return mounts.stream().map(Mount.class::cast).toList();
            }
            throw new UsageException(
                    SafeText.line("expected " + name + " to be a StateMachine or a Supplier<List<Mount>>"));
        } catch (ClassNotFoundException | LinkageError | MalformedURLException e) {
            throw new UsageException(
                    SafeText.line("cannot load " + name + ": name its jars or folders with --class-path (" + e + ")"));
        } catch (IllegalArgumentException e) {
            throw new UsageException(SafeText.line(String.valueOf(e.getMessage())));
        }
    }

    /** It stays open as long as the process runs. */
    private static ClassLoader loader(String classPath) throws MalformedURLException {
        List<URL> entries = new ArrayList<>();
        for (String entry :
                Splitter.on(File.pathSeparatorChar).omitEmptyStrings().split(classPath)) {
            entries.add(Path.of(entry).toUri().toURL());
        }
        return new URLClassLoader(entries.toArray(URL[]::new), UserServices.class.getClassLoader());
    }

    private static Object instance(Class<?> type) {
        try {
            return type.getConstructor().newInstance();
        } catch (ReflectiveOperationException e) {
            throw new IllegalArgumentException(
                    "expected a public class whose public constructor without parameters succeeds: "
                            + Throwables.getRootCause(e),
                    e);
        }
    }
}
