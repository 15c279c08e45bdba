package org.kingcobra.bft.internal.bftsmart;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.common.base.Splitter;
import java.io.File;
import java.net.MalformedURLException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.kingcobra.bft.GroupOptions;
import org.kingcobra.bft.GroupStartException;
import org.kingcobra.bft.Mount;
import org.kingcobra.bft.Replicas;
import org.kingcobra.bft.internal.contract.Counter;

/** If a project excludes a dependency of the engine, the error names it. */
class MissingArtifactsIT {
    @ParameterizedTest
    @ValueSource(strings = {"bft-smart", "netty-codec", "commons-codec"})
    void aGroupThatLacksAnArtifactOfItsEngineNamesIt(String artifact) throws Exception {
        try (URLClassLoader project =
                new URLClassLoader(classPathWithout(artifact), ClassLoader.getPlatformClassLoader())) {
            Runnable start = (Runnable) project.loadClass(Start.class.getName())
                    .getDeclaredConstructor()
                    .newInstance();
            RuntimeException thrown = assertThrows(RuntimeException.class, start::run);
            assertEquals(GroupStartException.class.getName(), thrown.getClass().getName());
            assertTrue(String.valueOf(thrown.getMessage()).contains(":" + artifact), thrown::toString);
        }
    }

    private static URL[] classPathWithout(String artifact) throws MalformedURLException {
        List<URL> rest = new ArrayList<>();
        for (String entry : Splitter.on(File.pathSeparatorChar).split(System.getProperty("java.class.path"))) {
            if (!entry.contains(File.separator + artifact + "-")) {
                rest.add(Path.of(entry).toUri().toURL());
            }
        }
        return rest.toArray(URL[]::new);
    }

    /** The test loads this class again, from the reduced class path. */
    public static final class Start implements Runnable {
        @Override
        public void run() {
            Replicas.embedded(4, GroupOptions.DEFAULT.withEngine("bftsmart"), Mount.of(Counter::new))
                    .close();
        }
    }
}
