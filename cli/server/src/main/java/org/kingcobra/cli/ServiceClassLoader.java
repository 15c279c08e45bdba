package org.kingcobra.cli;

import java.io.IOException;
import java.io.InputStream;
import java.net.URL;
import java.net.URLClassLoader;
import java.util.Arrays;
import java.util.Enumeration;
import java.util.List;
import java.util.Properties;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Loads the services of a {@code --class-path}, and their libraries.
 *
 * <p>A service is built and tested with its own versions of libraries that the server has too. If the server's came first, a handler
 * could stop its replica with a {@link NoSuchMethodError}, long after the start. So the service's jars come first, as in a servlet
 * container. Only the libraries whose types appear in KingCobra's API must be the server's. {@link #checkVersions} rejects a newer
 * version of those.
 */
final class ServiceClassLoader extends URLClassLoader {
    private static final Pattern SHARED = Pattern.compile(
            "(org/(kingcobra|slf4j|jspecify|apiguardian)|ch/qos/logback|com/google/(protobuf|common|thirdparty))/.*");
    private static final List<String> SHARED_ARTIFACTS =
            List.of("com.google.guava:guava", "org.slf4j:slf4j-api", "org.kingcobra:bft-core");
    private static final Pattern VERSION = Pattern.compile("(\\d{1,9})\\.(\\d{1,9})(?:\\.(\\d{1,9}))?.*");

    static {
        registerAsParallelCapable();
    }

    ServiceClassLoader(List<URL> classPath) {
        super(classPath.toArray(URL[]::new), ServiceClassLoader.class.getClassLoader());
    }

    @Override
    protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
        synchronized (getClassLoadingLock(name)) {
            boolean isOwn = findLoadedClass(name) == null && own(name.replace('.', '/') + ".class") != null;
            return isOwn ? findClass(name) : super.loadClass(name, resolve);
        }
    }

    /** The determinism check reads class files here, so it must find those that run. */
    @Override
    public @Nullable URL getResource(String name) {
        URL own = own(name);
        return own != null ? own : super.getResource(name);
    }

    /** The server's providers would implement the server's copy of an interface, so {@code ServiceLoader} must not see them. */
    @Override
    public Enumeration<URL> getResources(String name) throws IOException {
        String type = name.replaceFirst("^META-INF/services/", "");
        boolean isOwnService = !type.equals(name) && own(type.replace('.', '/') + ".class") != null;
        return isOwnService ? findResources(name) : super.getResources(name);
    }

    private @Nullable URL own(String resource) {
        URL found = SHARED.matcher(resource).matches() ? null : findResource(resource);
        return found == null || isInJdk(resource) ? null : found;
    }

    /** With a class-data archive, the platform's loader also finds the server's Bouncy Castle, on the boot class path. */
    private static boolean isInJdk(String resource) {
        URL found = getPlatformClassLoader().getResource(resource);
        return found != null && found.getProtocol().equals("jrt");
    }

    /** @throws UsageException if the class path holds a newer version of a library that the server shares with the services */
    void checkVersions() {
        try (URLClassLoader alone = new URLClassLoader(getURLs(), getPlatformClassLoader())) {
            // Generated code refuses an older runtime, even of the same minor version.
            check("com.google.protobuf:protobuf-java", protobufVersion(alone), protobufVersion(getParent()), 3);
            for (String artifact : SHARED_ARTIFACTS) {
                check(artifact, mavenVersion(alone, artifact), mavenVersion(getParent(), artifact), 2);
            }
        } catch (IOException e) {
            throw new UsageException("invalid --class-path: " + e.getMessage());
        }
    }

    private static void check(String artifact, String services, String server, int comparedNumbers) {
        Matcher given = VERSION.matcher(services);
        Matcher own = VERSION.matcher(server);
        if (given.matches()
                && own.matches()
                && Arrays.compare(numbers(given, comparedNumbers), numbers(own, comparedNumbers)) > 0) {
            throw new UsageException("--class-path holds " + artifact + " " + services
                    + ", but the services must share the server's version, " + server
                    + ". Build them with that version, or run the replica in your own application with Replicas.join");
        }
    }

    private static int[] numbers(Matcher version, int count) {
        return IntStream.rangeClosed(1, count)
                .map(group -> version.group(group) == null ? 0 : Integer.parseInt(version.group(group)))
                .toArray();
    }

    /** Empty if the loader lacks the artifact. A shaded jar keeps this file too. */
    private static String mavenVersion(ClassLoader loader, String artifact) throws IOException {
        Properties properties = new Properties();
        try (InputStream file =
                loader.getResourceAsStream("META-INF/maven/" + artifact.replace(':', '/') + "/pom.properties")) {
            if (file != null) {
                properties.load(file);
            }
        }
        return properties.getProperty("version", "");
    }

    private static String protobufVersion(ClassLoader loader) {
        try {
            Class<?> version = loader.loadClass("com.google.protobuf.RuntimeVersion");
            return version.getField("MAJOR").get(null) + "."
                    + version.getField("MINOR").get(null) + "."
                    + version.getField("PATCH").get(null);
        } catch (ReflectiveOperationException e) {
            return "3.25"; // The last release without that class.
        }
    }
}
