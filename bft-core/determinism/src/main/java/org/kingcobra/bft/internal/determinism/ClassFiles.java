package org.kingcobra.bft.internal.determinism;

import com.google.protobuf.ByteString;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.net.URL;
import java.net.URLDecoder;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.objectweb.asm.ClassReader;
import org.objectweb.asm.Opcodes;
import org.objectweb.asm.Type;
import org.objectweb.asm.tree.ClassNode;
import org.objectweb.asm.tree.FieldInsnNode;
import org.objectweb.asm.tree.MethodInsnNode;
import org.objectweb.asm.tree.MethodNode;

/** The class files of a service, as its class loaders give them. Names have slashes. Only {@link #assignableField} loads a class. */
final class ClassFiles {
    /** These libraries are not followed. {@link Hazard} lists their unsafe methods. */
    private static final Pattern KNOWN = Pattern.compile("(java|jdk|sun|kotlin|scala|com/google/(common|protobuf)"
            + "|org/(kingcobra/bft|bouncycastle|slf4j|apache/(commons/)?logging|junit))/.*");

    /** The first two names of a package, or three under a host of many projects. */
    private static final Pattern PROJECT = Pattern.compile("((io|com)/git(hub|lab)/[^/]+/|([^/]+/){0,2})");

    /** The packages of the standard services, with dots or slashes. */
    static final Pattern STANDARD_SERVICE =
            Pattern.compile("org[./]kingcobra[./](bft[./](idempotency|time)|mac|market|court|fusion)[./]");

    private static final int MAJOR_VERSION_OFFSET = 6;

    private final Set<ClassLoader> loaders = new LinkedHashSet<>();
    private final Map<String, Optional<ClassNode>> classes = new HashMap<>();
    private final Map<String, Set<ClassNode>> hierarchies = new HashMap<>();
    private final Set<String> followed = new HashSet<>();
    private final Set<String> projects = new HashSet<>();
    private final Map<String, Boolean> own = new HashMap<>();
    private final Set<String> unchecked = new LinkedHashSet<>();
    private final Set<String> serviceJars = new HashSet<>();
    private final Scope scope;

    /** The code that is followed. */
    enum Scope {
        /** For the determinism check: the application and its libraries, without exempted or uncertain code. */
        CHECKED,
        /** As {@link #CHECKED}, without libraries. A database uses clocks, threads and files in ways that no result shows. */
        CHECKED_WITHOUT_LIBRARIES,
        /** For {@link CodeHashes}: all code of the application that may run, and no library. */
        APPLICATION
    }

    ClassFiles(Scope scope) {
        this.scope = scope;
    }

    Scope scope() {
        return scope;
    }

    boolean skips(MethodCode code) {
        return scope != Scope.APPLICATION && code.isExempt();
    }

    /** Adds the loader of a class, and returns the name of the class. */
    String register(Class<?> type) {
        if (type.getClassLoader() != null) {
            loaders.add(type.getClassLoader());
        }
        return Type.getInternalName(type);
    }

    /** The code that the check had to leave out, each with the reason. */
    Set<String> unchecked() {
        return unchecked;
    }

    boolean isFollowed(String name) {
        return followed.contains(name)
                || (!KNOWN.matcher(name).matches() && find(name).isPresent() && followed.contains(name));
    }

    /** Counts the packages around a class of the service as the user's own. */
    void addProjectOf(String name) {
        Matcher project = PROJECT.matcher(name);
        if (!KNOWN.matcher(name).matches()) {
            locationsOf(name).forEach(serviceJars::add);
            if (project.lookingAt() && project.end() > 0) {
                projects.add(project.group());
            }
        }
    }

    /** Whether the user wrote a class. A library lies in a jar, and in other packages than the service. */
    boolean isOwn(String name) {
        return own.computeIfAbsent(
                name, _ -> !name.contains("/") || projects.stream().anyMatch(name::startsWith) || liesInFolder(name));
    }

    boolean isOwn(CodeSite site) {
        return isOwn(site.code().owner().name);
    }

    private boolean liesInFolder(String name) {
        return locationsOf(name).anyMatch(location -> location.startsWith("file:"));
    }

    /** The URLs of the jars or folders that hold a class. */
    private Stream<String> locationsOf(String name) {
        return loaders.stream()
                .flatMap(loader -> Stream.ofNullable(loader.getResource(name + ".class")))
                .map(url -> url.toString().replace(name + ".class", ""));
    }

    private boolean isOfApplication(String name) {
        return !STANDARD_SERVICE.matcher(name).lookingAt()
                && (isOwn(name) || locationsOf(name).anyMatch(serviceJars::contains));
    }

    /** The packages of the followed classes. Each ends with a slash, except the unnamed one. */
    Stream<String> packages() {
        return followed.stream()
                .map(name -> name.substring(0, name.lastIndexOf('/') + 1))
                .distinct();
    }

    /** The bytes of a resource; none if it is missing or a folder. */
    ByteString resource(String name) {
        for (ClassLoader loader : loaders) {
            URL url = loader.getResource(name);
            if (url != null && !isFolder(url)) {
                try (InputStream file = loader.getResourceAsStream(name)) {
                    return file == null ? ByteString.EMPTY : ByteString.readFrom(file);
                } catch (IOException e) {
                    throw new UncheckedIOException("cannot read " + url + ": install this release again", e);
                }
            }
        }
        return ByteString.EMPTY;
    }

    /** A class loader gives a listing for a folder on the disk, and no bytes for one in a jar. */
    private static boolean isFolder(URL url) {
        return url.getProtocol().equals("file")
                && new File(URLDecoder.decode(url.getPath().replace("+", "%2B"), StandardCharsets.UTF_8)).isDirectory();
    }

    boolean isEnum(String name) {
        return name.equals("java/lang/Enum")
                || find(name)
                        .filter(type -> (type.access & Opcodes.ACC_ENUM) != 0)
                        .isPresent();
    }

    /** The static field or the method that an instruction uses, under the class that a user's class inherits it from. */
    String signatureAt(CodeSite site) {
        if (site.instruction() instanceof FieldInsnNode field && field.getOpcode() == Opcodes.GETSTATIC) {
            return field.owner + "." + field.name;
        }
        MethodInsnNode call = MethodCode.callOf(site.instruction()).orElse(null);
        return call == null || !isFollowed(call.owner)
                ? site.signature()
                : resolve(call.owner, call.name, call.desc)
                                .map(code -> code.owner().name)
                                .orElse(call.owner) + "." + call.name + call.desc;
    }

    Optional<ClassNode> find(String name) {
        return name.startsWith("[") ? Optional.empty() : classes.computeIfAbsent(name, this::read);
    }

    private Optional<ClassNode> read(String name) {
        String problem = "has no class file";
        for (ClassLoader loader : loaders) {
            try (InputStream file = loader.getResourceAsStream(name + ".class")) {
                if (file != null) {
                    return Optional.of(parse(name, file.readAllBytes()));
                }
            } catch (IOException | IllegalArgumentException | IndexOutOfBoundsException e) {
                problem = "cannot be read (" + e + ")";
            }
        }
        unchecked.add(name.replace('/', '.') + " " + problem);
        return Optional.empty();
    }

    private ClassNode parse(String name, byte[] bytes) {
        // ASM refuses every version after its own release, although new versions seldom change the format.
        ByteBuffer.wrap(bytes).putShort(MAJOR_VERSION_OFFSET, (short) Opcodes.V17);
        ClassReader reader = new ClassReader(bytes);
        boolean isKnown = KNOWN.matcher(name).matches()
                || (scope == Scope.APPLICATION && !isOfApplication(name))
                || (scope == Scope.CHECKED_WITHOUT_LIBRARIES && !isOwn(name))
                || reader.getSuperName().startsWith("com/google/protobuf/")
                || ClassLoader.getPlatformClassLoader().getResource(name + ".class") != null;
        ClassNode type = new ClassNode();
        reader.accept(type, isKnown ? ClassReader.SKIP_CODE : ClassReader.SKIP_FRAMES);
        if (!isKnown) {
            followed.add(name);
        }
        return type;
    }

    /** A class, then its superclasses, then its interfaces. Each comes before those that it extends. */
    Set<ClassNode> hierarchy(String name) {
        Set<ClassNode> known = hierarchies.get(name);
        if (known != null) {
            return known;
        }
        Set<ClassNode> all = new LinkedHashSet<>();
        hierarchies.put(name, all);
        find(name).ifPresent(type -> {
            all.add(type);
            Stream.concat(Stream.ofNullable(type.superName), type.interfaces.stream())
                    .map(this::hierarchy)
                    .forEach(above -> {
                        all.removeAll(above);
                        all.addAll(above);
                    });
        });
        return all;
    }

    /** The method that runs when this one is called on an object of exactly this class. */
    Optional<MethodCode> resolve(String owner, String name, String descriptor) {
        for (ClassNode type : hierarchy(owner)) {
            for (MethodNode method : type.methods) {
                if (method.name.equals(name) && method.desc.equals(descriptor) && !Modifier.isAbstract(method.access)) {
                    return Optional.of(new MethodCode(type, method));
                }
            }
        }
        return Optional.empty();
    }

    /** The class that declares a field, which an instruction may name through a subclass. */
    String ownerOf(FieldInsnNode access) {
        return hierarchy(access.owner).stream()
                .filter(type -> type.fields.stream().anyMatch(field -> field.name.equals(access.name)))
                .map(type -> type.name)
                .findFirst()
                .orElse(access.owner);
    }

    /** A static field that is not final. This initializes its class, and is empty if that fails. */
    Optional<Field> assignableField(FieldInsnNode access) {
        String owner = ownerOf(access);
        boolean isAssignable = find(owner).stream()
                .flatMap(type -> type.fields.stream())
                .anyMatch(field -> field.name.equals(access.name)
                        && (field.access & (Opcodes.ACC_FINAL | Opcodes.ACC_SYNTHETIC | Opcodes.ACC_VOLATILE)) == 0);
        for (ClassLoader loader : isAssignable ? loaders : Set.<ClassLoader>of()) {
            try {
                if (loader.getResource(owner + ".class") != null) {
                    return Optional.of(
                            Class.forName(owner.replace('/', '.'), true, loader).getDeclaredField(access.name));
                }
            } catch (ReflectiveOperationException | LinkageError e) {
                unchecked.add(owner.replace('/', '.') + " cannot be loaded (" + e + ")");
            }
        }
        return Optional.empty();
    }

    String nameOf(FieldInsnNode access) {
        return ownerOf(access) + "." + access.name;
    }
}
