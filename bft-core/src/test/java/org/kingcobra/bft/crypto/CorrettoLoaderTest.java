package org.kingcobra.bft.crypto;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import com.google.common.base.Splitter;
import java.io.File;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class CorrettoLoaderTest {
    /** Deploys and undeploys the library in a class loader of its own, and counts the provider's threads. */
    private static long threadsAfterDeployment() throws Exception {
        List<URL> jars = new ArrayList<>();
        for (String entry :
                Splitter.on(File.pathSeparator).omitEmptyStrings().split(System.getProperty("java.class.path"))) {
            jars.add(Path.of(entry).toUri().toURL());
        }
        try (URLClassLoader application =
                new URLClassLoader(jars.toArray(URL[]::new), ClassLoader.getPlatformClassLoader())) {
            Class<?> scheme = application.loadClass(Ed25519.class.getName());
            assertEquals(
                    false,
                    scheme.getMethod("isFallback")
                            .invoke(scheme.getMethod("fastest").invoke(null)));
        }
        return Thread.getAllStackTraces().keySet().stream()
                .filter(thread -> thread.getName().startsWith("Native reference cleanup"))
                .count();
    }

    @Test
    @Tag("full")
    void aRedeploymentUsesTheNativeProviderAndLeavesNoFurtherThread() throws Exception {
        assumeFalse(Ed25519.fastest().isFallback(), "The native provider does not load on this platform.");
        long threads = threadsAfterDeployment();

        assertTrue(threads > 0);
        assertEquals(threads, threadsAfterDeployment());
    }
}
