package org.kingcobra.upgrade;

import static java.util.Objects.requireNonNull;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.kingcobra.bft.internal.storage.Release;
import org.kingcobra.testing.Programs;

/** Simulates the release after this one, by compiling patched copies of some sources. Each patch breaks a replay or a restore. */
final class NextRelease {
    static final int NUMBER = Release.NUMBER + 1;

    /** The next release's ledger refuses this payment reference. */
    static final String REFUSED_REFERENCE = "a<b";

    /** The compiler copies these constants into the classes that use them. */
    private static final Pattern CHANGED_CONSTANT = Pattern.compile("Release\\.NUMBER|FORMAT_VERSION");

    private final Map<Path, String> sources = new TreeMap<>();
    private final Map<Path, String> copies = new TreeMap<>();

    private NextRelease() throws IOException {
        for (Path folder : mainFolders()) {
            try (Stream<Path> files = Files.walk(folder)) {
                for (Path file :
                        files.filter(each -> each.toString().endsWith(".java")).toList()) {
                    sources.put(file, Files.readString(file));
                }
            }
        }
        sources.forEach((file, text) -> {
            if (CHANGED_CONSTANT.matcher(text).find()) {
                copies.put(file, text);
            }
        });
    }

    /** The sources of the modules on this class path. Each module's classes lie under its folder "target". */
    private static List<Path> mainFolders() {
        String target = File.separator + "target" + File.separator;
        return Stream.of(System.getProperty("java.class.path").split(File.pathSeparator, -1))
                .filter(entry -> entry.contains(target))
                .map(entry -> Path.of(entry.substring(0, entry.lastIndexOf(target)), "src/main/java"))
                .filter(Files::isDirectory)
                .distinct()
                .toList();
    }

    static ReleaseJvm build(Path folder) throws IOException {
        NextRelease next = new NextRelease();
        next.patch("storage/Release.java", "int NUMBER = \\d+;", "int NUMBER = " + NUMBER + ";");
        next.patch(
                "mac/PaymentCommands.java",
                "Payment pay\\(Debit debit.*",
                "$0 call.require(!pay.reference().orElse(\"\").contains(\"<\"), LedgerStatus.AMOUNT_NOT_POSITIVE);");
        next.patch("state/Journal.java", "(int ENTRY_STEPS = \\d+);", "$1 - 10;");
        next.patch("execution/CoreState.java", "settingVotes = new.*", "$0 space.cell(\"newer\", Codec.LONG, 0L);");
        next.patch("message/MessageCodec.java", "(int FORMAT_VERSION = \\d+);", "$1 + 1;");
        next.addFieldToAccounts();

        Path classes = Files.createDirectories(folder.resolve("classes"));
        for (Map.Entry<Path, String> copy : next.copies.entrySet()) {
            Path file = Files.createDirectories(folder.resolve("sources"))
                    .resolve(copy.getKey().getFileName());
            Files.writeString(file, copy.getValue());
        }
        Programs.javac(folder.resolve("sources"), classes, "-encoding", "UTF-8");
        return new ReleaseJvm(NUMBER, classes + File.pathSeparator + System.getProperty("java.class.path"));
    }

    /** The new field must be 1, so reading an account fails if the migration has not run, or has run twice. */
    private void addFieldToAccounts() {
        patch(
                "mac/Account.java",
                "(record Packed\\([^{]*)\\) \\{",
                "$1, @org.kingcobra.bft.schema.Since(" + NUMBER + ") int conversions) {");
        patch(
                "mac/Account.java",
                "Account unpack\\(\\) \\{",
                "$0 if (conversions != 1) { throw new IllegalStateException(\"conversions: \" + conversions); }");
        patch("mac/Account.java", "(return new Packed\\(.*)\\);", "$1, 1);");
        patch(
                "mac/CoinBook.java",
                "accounts = service\\.map.*",
                "$0 service.since(" + NUMBER + ").migrate(accounts, old -> new Account.Packed("
                        + "old.coins(), old.escrowed(), old.newest(), old.frozenBy(), old.conversions() + 1));"
                        + " service.since(" + NUMBER + ").keepOldValues(accounts, \"map payments\");");
    }

    private void patch(String name, String regex, String replacement) {
        List<Path> files =
                sources.keySet().stream().filter(file -> file.endsWith(name)).toList();
        assertEquals(1, files.size(), "expected one " + name + ": adapt NextRelease");
        String before = copies.getOrDefault(files.get(0), requireNonNull(sources.get(files.get(0))));
        String after = before.replaceFirst(regex, replacement);
        assertNotEquals(before, after, () -> name + " no longer matches " + regex + ": adapt NextRelease");
        copies.put(files.get(0), after);
    }
}
