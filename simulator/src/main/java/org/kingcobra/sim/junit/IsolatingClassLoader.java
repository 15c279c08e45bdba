package org.kingcobra.sim.junit;

import com.google.common.base.Splitter;
import com.google.common.collect.ImmutableSet;
import com.google.protobuf.ByteString;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.URL;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.kingcobra.bft.StateMachine;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.sim.workload.Workload;
import org.objectweb.asm.ClassReader;
import org.objectweb.asm.ClassWriter;
import org.objectweb.asm.Opcodes;
import org.objectweb.asm.Type;
import org.objectweb.asm.tree.AbstractInsnNode;
import org.objectweb.asm.tree.ClassNode;
import org.objectweb.asm.tree.LdcInsnNode;
import org.objectweb.asm.tree.MethodInsnNode;
import org.objectweb.asm.tree.MethodNode;

/**
 * Loads a test's own classes again, as another process would: with their own static fields, enum constants and hash
 * codes. A service that follows the order of a hash table then diverges between replicas, as it does in production.
 *
 * <p>The project's classes are those in folders, and those whose package begins with the same two names as that of the test or of a
 * service. The JDK, KingCobra and all libraries are shared.
 */
final class IsolatingClassLoader extends ClassLoader {
    static {
        registerAsParallelCapable();
    }

    private static final Set<String> SHARED =
            ImmutableSet.of(originOf(ClientId.class), originOf(StateMachine.class), originOf(Workload.class));

    /** In a jar, these packages are shared although the project's package may begin alike. KingCobra's API names their types. */
    private static final List<String> SHARED_PACKAGES =
            List.of("org.kingcobra.", "com.google.protobuf.", "com.google.common.");

    /** The standard services are shared even if they lie in folders, as they do within KingCobra's own build. */
    private static final List<String> STANDARD_PACKAGES =
            List.of("org.kingcobra.mac.", "org.kingcobra.market.", "org.kingcobra.court.", "org.kingcobra.fusion.");

    private final String tests;
    /** Such as {@code com.example}. */
    private final Set<String> projects;
    /** All loaders of a test share this cache. An entry is empty for a shared class. */
    private final Map<String, Optional<ByteString>> codeByName;
    /** The loaded classes that are not known to hold only constants. */
    private final Queue<Class<?>> unproven = new ConcurrentLinkedQueue<>();

    IsolatingClassLoader(Class<?> test, List<Class<?>> services) {
        super(test.getClassLoader());
        this.tests = originOf(test);
        this.projects = Stream.concat(Stream.of(test), services.stream())
                .map(type -> projectOf(type.getName()))
                .collect(Collectors.toSet());
        this.codeByName = new ConcurrentHashMap<>();
    }

    private static String projectOf(String className) {
        List<String> names = Splitter.on('.').splitToList(className);
        return String.join(".", names.subList(0, Math.min(2, names.size() - 1)));
    }

    private IsolatingClassLoader(IsolatingClassLoader other) {
        super(other.getParent());
        this.tests = other.tests;
        this.projects = other.projects;
        this.codeByName = other.codeByName;
    }

    /** Another loader of the same classes. */
    IsolatingClassLoader again() {
        return new IsolatingClassLoader(this);
    }

    /** Whether a class of the project may have kept something. */
    boolean haveStaticState() {
        while (!unproven.isEmpty() && !StaticFields.canChange(unproven.element())) {
            unproven.remove();
        }
        return !unproven.isEmpty();
    }

    /** The folder or archive that a class is from. */
    private static String originOf(Class<?> type) {
        URL found = type.getResource("/" + fileOf(type.getName()));
        return found == null ? "" : originOf(found, type.getName());
    }

    private static String originOf(URL found, String name) {
        String url = found.toString();
        return url.substring(0, url.length() - fileOf(name).length());
    }

    private static String fileOf(String name) {
        return name.replace('.', '/') + ".class";
    }

    private boolean isOwn(URL found, String name) {
        String origin = originOf(found, name);
        boolean isOfProject = found.getProtocol().equals("file")
                || (found.getProtocol().equals("jar")
                        && projects.contains(projectOf(name))
                        && SHARED_PACKAGES.stream().noneMatch(name::startsWith));
        return origin.equals(tests)
                || (isOfProject
                        && !SHARED.contains(origin)
                        && STANDARD_PACKAGES.stream().noneMatch(name::startsWith));
    }

    @Override
    protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
        synchronized (getClassLoadingLock(name)) {
            Class<?> loaded = findLoadedClass(name);
            if (loaded != null) {
                return loaded;
            }
            Optional<ByteString> code = codeByName.computeIfAbsent(name, this::read);
            if (code.isEmpty()) {
                return super.loadClass(name, resolve);
            }
            byte[] bytes = code.get().toByteArray();
            Class<?> defined = defineClass(name, bytes, 0, bytes.length);
            unproven.add(defined);
            return defined;
        }
    }

    /** The JDK asks only this method for a {@code package-info}, whose annotation may give the records their namespace. */
    @Override
    protected Class<?> findClass(String name) throws ClassNotFoundException {
        return codeByName.computeIfAbsent(name, this::read).isPresent() ? loadClass(name) : super.findClass(name);
    }

    private Optional<ByteString> read(String name) {
        boolean isOfPlatform =
                getPlatformClassLoader().getResource(fileOf(name)) != null; // So are the classes of agents.
        URL found = isOfPlatform ? null : getParent().getResource(fileOf(name));
        if (found == null || !isOwn(found, name)) {
            return Optional.empty();
        }
        try (InputStream code = found.openStream()) {
            return Optional.of(withOwnProviders(ByteString.readFrom(code)));
        } catch (IOException e) {
            throw new UncheckedIOException("cannot read the class " + name, e);
        }
    }

    /**
     * {@code ServiceLoader.load(type)} asks the thread's class loader, whose providers implement the original of a reloaded
     * interface. All processes run on one thread, so this rewrites each such call to use the caller's own loader.
     */
    private static ByteString withOwnProviders(ByteString code) {
        if (!code.toString(StandardCharsets.ISO_8859_1).contains("java/util/ServiceLoader")) {
            return code;
        }
        ClassNode type = new ClassNode();
        new ClassReader(code.toByteArray()).accept(type, 0);
        for (MethodNode method : type.methods) {
            for (AbstractInsnNode instruction : method.instructions.toArray()) {
                if (instruction instanceof MethodInsnNode call
                        && (call.owner + "." + call.name + call.desc)
                                .startsWith("java/util/ServiceLoader.load(Ljava/lang/Class;)")) {
                    method.instructions.insertBefore(call, new LdcInsnNode(Type.getObjectType(type.name)));
                    method.instructions.insertBefore(
                            call,
                            new MethodInsnNode(
                                    Opcodes.INVOKEVIRTUAL,
                                    "java/lang/Class",
                                    "getClassLoader",
                                    "()Ljava/lang/ClassLoader;"));
                    call.desc = call.desc.replace(")", "Ljava/lang/ClassLoader;)");
                }
            }
        }
        ClassWriter writer = new ClassWriter(ClassWriter.COMPUTE_MAXS);
        type.accept(writer);
        return ByteString.copyFrom(writer.toByteArray());
    }
}
