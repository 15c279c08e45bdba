package org.kingcobra.bft.internal.util;

import java.net.URL;
import java.net.URLClassLoader;
import java.security.CodeSource;
import java.security.Provider;
import java.util.Optional;
import java.util.function.Function;

/**
 * Loads Amazon Corretto's provider once in a JVM.
 *
 * <p>The provider starts a thread that cannot be stopped. If its jar belongs to a web application, each redeployment would leave
 * that thread behind, and with it all classes of the application. So such a jar gets a class loader of its own. The thread inherits
 * that loader as its context, and later deployments find the provider there.
 */
public final class CorrettoLoader {
    private static final String PROVIDER = "com.amazon.corretto.crypto.provider.AmazonCorrettoCryptoProvider";
    private static final String LOADER_NAME = "kingcobra-corretto";

    private CorrettoLoader() {}

    /**
     * Loads the provider, and returns the result of its first use; empty if its jar is missing or does not link.
     *
     * @param firstUse makes a signature, which starts the thread at the latest
     */
    public static <T> Optional<T> load(Function<Provider, Optional<T>> firstUse) {
        Thread thread = Thread.currentThread();
        ClassLoader context = thread.getContextClassLoader();
        try {
            ClassLoader loader = lastingLoader(
                    Class.forName(PROVIDER, /* initialize= */ false, CorrettoLoader.class.getClassLoader()));
            thread.setContextClassLoader(loader);
            Provider provider =
                    (Provider) loader.loadClass(PROVIDER).getField("INSTANCE").get(null);
            return firstUse.apply(provider);
        } catch (ReflectiveOperationException | LinkageError e) {
            return Optional.empty();
        } finally {
            thread.setContextClassLoader(context);
        }
    }

    /** A jar on the JVM's class path, or within an executable jar, lasts as long as the process anyway. */
    private static ClassLoader lastingLoader(Class<?> provider) {
        Optional<URL> jar = Optional.ofNullable(provider.getProtectionDomain().getCodeSource())
                .map(CodeSource::getLocation)
                .filter(location -> location.getProtocol().equals("file"));
        if (jar.isEmpty() || ClassLoader.getSystemClassLoader().equals(provider.getClassLoader())) {
            return provider.getClassLoader();
        }
        return Thread.getAllStackTraces().keySet().stream()
                .map(Thread::getContextClassLoader)
                .filter(loader -> loader != null && LOADER_NAME.equals(loader.getName()))
                .findFirst()
                .orElseGet(() ->
                        new URLClassLoader(LOADER_NAME, new URL[] {jar.get()}, ClassLoader.getPlatformClassLoader()));
    }
}
