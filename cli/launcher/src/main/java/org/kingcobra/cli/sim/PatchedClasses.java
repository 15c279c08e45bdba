package org.kingcobra.cli.sim;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.Map;
import java.util.SortedMap;
import java.util.concurrent.ConcurrentHashMap;
import org.kingcobra.bft.internal.text.SafeText;
import org.kingcobra.cli.UsageException;
import org.kingcobra.planted.PlantedBug;
import org.kingcobra.planted.PlantedBugs;
import org.kingcobra.planted.PlantedSimulator;
import org.kingcobra.planted.ShippedSources;
import org.kingcobra.planted.SimulatorBridge;

/**
 * A class loader with a second copy of the product and the simulator, in which some classes are patched. It loads all
 * of them itself, because package-private access needs one loader. Only {@link SimulatorBridge} is shared with the
 * parent.
 */
final class PatchedClasses extends ClassLoader {
    private static final String OURS = "org.kingcobra.";
    /** All loaders define the same shipped classes, so each is searched and inflated once. */
    private static final Map<String, byte[]> SHIPPED = new ConcurrentHashMap<>();

    static {
        registerAsParallelCapable();
    }

    private final SortedMap<String, byte[]> patched;

    private PatchedClasses(ClassLoader parent, SortedMap<String, byte[]> patched) {
        super(parent);
        this.patched = patched;
    }

    /** The planted bug of this name. */
    static PlantedBug bug(String name) {
        return PlantedBugs.ALL.stream()
                .filter(bug -> bug.name().equals(name))
                .findFirst()
                .orElseThrow(() -> new UsageException("no planted bug is named " + SafeText.of(name) + "; there are "
                        + String.join(
                                ", ",
                                PlantedBugs.ALL.stream().map(PlantedBug::name).toList())));
    }

    /** The simulator with a bug in the product. */
    static SimulatorBridge with(PlantedBug bug) {
        SortedMap<String, byte[]> patched = PatchedCompiler.compile(bug.patched(ShippedSources::of));
        ClassLoader loader = new PatchedClasses(PatchedClasses.class.getClassLoader(), patched);
        try {
            return (SimulatorBridge) loader.loadClass(PlantedSimulator.class.getName())
                    .getConstructor()
                    .newInstance();
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException("expected a public constructor of " + PlantedSimulator.class, e);
        }
    }

    @Override
    protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
        if (!name.startsWith(OURS) || name.equals(SimulatorBridge.class.getName())) {
            return super.loadClass(name, resolve);
        }
        synchronized (getClassLoadingLock(name)) {
            Class<?> loaded = findLoadedClass(name);
            return loaded != null ? loaded : findClass(name);
        }
    }

    /** The JDK calls this directly for a {@code package-info}, which holds the namespace of requests. */
    @Override
    protected Class<?> findClass(String name) throws ClassNotFoundException {
        byte[] bytes = patched.containsKey(name) ? patched.get(name) : SHIPPED.get(name);
        if (bytes == null) {
            bytes = shipped(name);
            SHIPPED.put(name, bytes);
        }
        return defineClass(name, bytes, 0, bytes.length);
    }

    private byte[] shipped(String name) throws ClassNotFoundException {
        try (InputStream bytes = getParent().getResourceAsStream(name.replace('.', '/') + ".class")) {
            if (bytes == null) {
                throw new ClassNotFoundException(name);
            }
            return bytes.readAllBytes();
        } catch (IOException e) {
            throw new UncheckedIOException("cannot read class " + name, e);
        }
    }
}
