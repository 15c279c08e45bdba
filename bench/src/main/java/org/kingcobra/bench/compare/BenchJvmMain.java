package org.kingcobra.bench.compare;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import org.kingcobra.bench.load.internal.LoadFailedException;
import org.kingcobra.bench.measure.Load;

/**
 * The program in the JVM of one system. It answers each line of standard input with one line, and ends with its input.
 * {@code GROUP TRAFFIC CLIENTS NANOS} runs one window, and starts the group if necessary. {@code stop} stops all groups.
 */
public final class BenchJvmMain {
    /** The request to stop all groups. */
    public static final String STOP = "stop";

    static final String DONE = "kingcobra-done ";
    static final String FAILED = "kingcobra-failed ";

    private final String[] serviceOptions;
    private final Map<GroupSpec, MeasuredGroup> groups = new HashMap<>();
    private final Map<String, Load> loads = new HashMap<>();

    private BenchJvmMain(String[] serviceOptions) {
        this.serviceOptions = serviceOptions;
    }

    /** The optional argument is the payload size of the echo service. */
    public static void main(String[] arguments) throws IOException {
        BenchJvmMain jvm = new BenchJvmMain(arguments);
        serve(request -> request.equals(STOP) ? jvm.stop() : jvm.run(request));
    }

    /** Answers one request of a {@link BenchJvm}. */
    @FunctionalInterface
    public interface Handler {
        String answer(String request) throws IOException;
    }

    /** Answers the lines of standard input, and then ends the JVM. */
    public static void serve(Handler handler) throws IOException {
        PrintStream answers = System.out;
        System.setOut(System.err);
        BufferedReader requests = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
        for (String request = requests.readLine(); request != null; request = requests.readLine()) {
            answers.println(answer(handler, request));
            answers.flush();
        }
        ProcessHandle.current().descendants().forEach(ProcessHandle::destroyForcibly);
        Runtime.getRuntime().halt(0); // Threads of a peer would keep the JVM alive.
    }

    @SuppressWarnings("IllegalCatch") // the other process reports every failure
    private static String answer(Handler handler, String request) {
        try {
            return DONE + handler.answer(request);
        } catch (IOException | RuntimeException | LinkageError e) {
            String reason = e instanceof LoadFailedException ? String.valueOf(e.getMessage()) : e.toString();
            return FAILED
                    + (e instanceof LinkageError ? "the build has another API: " : "")
                    + reason.replaceAll("\\R", " ");
        }
    }

    private String run(String request) throws IOException {
        String[] words = request.split(" ", -1);
        GroupSpec spec = GroupSpec.decode(words[0]);
        MeasuredGroup group = groups.containsKey(spec) ? groups.get(spec) : start(spec);
        groups.put(spec, group);
        return loads.computeIfAbsent(
                        request.substring(0, request.lastIndexOf(' ')),
                        key -> group.load(Traffic.valueOf(words[1]), Integer.parseInt(words[2])))
                .measure(Long.parseLong(words[3]))
                .encode();
    }

    private MeasuredGroup start(GroupSpec spec) throws IOException {
        Path folder = Files.createTempDirectory("group");
        return switch (spec.kind()) {
            case APPLICATION -> new ApplicationGroup(spec, folder);
            case MARKET -> new MarketGroup(spec, folder);
            case ACTIVEMQ -> PeerGroup.activeMq(folder);
            case BFTSMART, BFTSMART_SIGNED -> PeerGroup.bftsmart(spec);
            case RATIS -> PeerGroup.raft("RatisGroup", spec, folder);
            case JRAFT -> PeerGroup.raft("JraftGroup", spec, folder);
            default -> new KingCobraGroup(spec, MeasuredService.parse(serviceOptions), folder);
        };
    }

    private String stop() {
        loads.clear();
        groups.values().forEach(MeasuredGroup::close);
        groups.clear();
        return "";
    }
}
