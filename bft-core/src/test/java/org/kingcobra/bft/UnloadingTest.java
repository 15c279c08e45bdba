package org.kingcobra.bft;

import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;

import com.google.common.base.Splitter;
import java.io.File;
import java.io.IOException;
import java.lang.ref.WeakReference;
import java.lang.reflect.Constructor;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.kingcobra.bft.internal.schema.CodecCompiler;
import org.kingcobra.bft.schema.RecordCodec;

/** Application servers and planted bugs load the library many times in one process. */
class UnloadingTest {
    @Test
    void theCodecOfAClassOfTheJdkDoesNotKeepTheLibraryLoaded() throws IOException, ReflectiveOperationException {
        WeakReference<ClassLoader> loader = usedOnce();
        for (int i = 0; i < 10 && loader.get() != null; i++) {
            System.gc();
        }
        assertNull(loader.get());
    }

    private static WeakReference<ClassLoader> usedOnce() throws IOException, ReflectiveOperationException {
        List<URL> path = new ArrayList<>();
        for (String entry : Splitter.on(File.pathSeparatorChar).split(System.getProperty("java.class.path"))) {
            path.add(Path.of(entry).toUri().toURL());
        }
        try (URLClassLoader loader =
                new URLClassLoader(path.toArray(URL[]::new), ClassLoader.getPlatformClassLoader())) {
            assertNotNull(loader.loadClass(RecordCodec.class.getName())
                    .getMethod("of", Class.class)
                    .invoke(null, Long.class));
            Constructor<?> use = loader.loadClass(CompiledUse.class.getName()).getDeclaredConstructor();
            use.setAccessible(true);
            ((Runnable) use.newInstance()).run();
            return new WeakReference<>(loader);
        }
    }

    /** A compiled codec must not keep the library loaded either. */
    record CompiledUse() implements Runnable {
        record Sample(long number, String text) {}

        @Override
        public void run() {
            CodecCompiler compiler = new CodecCompiler(1);
            for (int batch = 0; batch < 2; batch++) {
                compiler.run(() -> RecordCodec.of(Sample.class).copy(new Sample(1, "a"), 1));
            }
        }
    }
}
