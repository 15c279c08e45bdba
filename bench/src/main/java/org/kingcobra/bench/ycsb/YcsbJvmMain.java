package org.kingcobra.bench.ycsb;

import com.google.common.base.Suppliers;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Properties;
import java.util.function.Supplier;
import org.kingcobra.bench.compare.BenchJvmMain;
import org.kingcobra.bench.compare.GroupSpec;
import org.kingcobra.bench.compare.TlsGroup;
import org.kingcobra.bench.load.internal.LoadFailedException;
import org.kingcobra.bench.measure.Window;
import org.kingcobra.bft.GroupConfig;
import org.kingcobra.bft.service.Services;
import site.ycsb.DB;
import site.ycsb.DBException;

/** The program in the JVM of one system. A request is {@code insert WORKLOAD NANOS} or {@code run WORKLOAD NANOS}. */
public final class YcsbJvmMain {
    public static final String KINGCOBRA = "kingcobra";
    public static final String JRAFT = "jraft";
    public static final String INSERT = "insert";
    public static final String RUN = "run";

    private YcsbJvmMain() {}

    /** The arguments are the system, and then the names and values of YCSB's properties. */
    public static void main(String[] arguments) throws IOException {
        Properties properties = new Properties();
        for (int i = 1; i < arguments.length; i += 2) {
            properties.setProperty(arguments[i], arguments[i + 1]);
        }
        Path folder = Files.createTempDirectory("group");
        Supplier<YcsbDriver> driver = Suppliers.memoize(() -> new YcsbDriver(
                arguments[0].equals(JRAFT) ? RaftBinding.start(folder) : Ours.connect(properties, folder), properties));
        BenchJvmMain.serve(request -> {
            String[] words = request.split(" ", -1);
            YcsbWorkload workload = YcsbWorkload.valueOf(words[1]);
            long nanos = Long.parseLong(words[2]);
            Window window = words[0].equals(INSERT)
                    ? driver.get().insert(workload, nanos)
                    : driver.get().run(workload, nanos);
            return window.encode();
        });
    }

    /** This class is separate, because the peer's JVM cannot load our library. */
    private static final class Ours {
        /** Unless the properties name a group, it starts one that runs until the JVM ends. */
        static DB connect(Properties properties, Path folder) {
            if (!properties.containsKey(KingCobraBinding.CONFIG)) {
                GroupSpec spec = GroupSpec.of(GroupSpec.Kind.TLS, /* isSynced= */ true);
                var _ = new TlsGroup(spec, folder, Services.mount(RecordStore::new));
                properties.setProperty(
                        KingCobraBinding.CONFIG,
                        folder.resolve(GroupConfig.FILE_NAME).toString());
            }
            try {
                DB binding = new KingCobraBinding();
                binding.setProperties(properties);
                binding.init();
                return binding;
            } catch (DBException e) {
                throw new LoadFailedException(String.valueOf(e.getMessage()), e);
            }
        }
    }
}
