package org.kingcobra.bench.features;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.kingcobra.bench.compare.ClassPaths;
import org.kingcobra.bench.compare.TlsGroup;
import org.kingcobra.bft.Client;
import org.kingcobra.bft.Clients;
import org.kingcobra.bft.GroupConfig;
import org.kingcobra.bft.Identities;
import org.kingcobra.bft.Mount;
import org.kingcobra.bft.ReplicaOptions;
import org.kingcobra.bft.admin.Backups;
import org.kingcobra.bft.admin.GroupAuthority;
import org.kingcobra.bft.model.Identity;
import org.kingcobra.mac.LedgerCommands.MintAmount;
import org.kingcobra.mac.Money;

/** The jobs that read or write files: backups, audits and the analyses. A command's time includes the start of its JVM. */
final class FileJobs {
    private static final Backups.Pace UNTHROTTLED = new Backups.Pace(1L << 40, Site.WAIT_MAX);
    private static final int ROWS_PER_PARTY = 10;
    private static final int SEED = 1996;

    private FileJobs() {}

    /** Backs up a running ledger. */
    static Job.Run backup(Site site, Door door, int size) {
        TlsGroup group = ledger(site, size, ReplicaOptions.DEFAULT);
        site.own(group::close);
        Identity authority = group.config().identity(GroupConfig.AUTHORITY);
        return () -> {
            Path file = newPath(site, ".backup");
            long bytes =
                    Backups.take(group.config(), authority, file, UNTHROTTLED).bytes();
            Site.expect(true, bytes > size, "whether the backup has the payments");
            Files.delete(file);
        };
    }

    /** Verifies a history, and executes it again. */
    static Job.Run audit(Site site, Door door, int size) {
        Path history = newPath(site, "-history");
        TlsGroup group = ledger(site, size, ReplicaOptions.DEFAULT.withHistory(history));
        group.close();
        Path config = group.config().keyFolder().resolve(GroupConfig.FILE_NAME);
        return command(
                site,
                "REPRODUCED",
                "history",
                history.toString(),
                "--config=" + config,
                "--service=" + LedgerAlone.class.getName(),
                "--class-path=" + ClassPaths.locationOf(LedgerAlone.class));
    }

    /** A group of its own, whose state grows with the size. */
    private static TlsGroup ledger(Site site, int payments, ReplicaOptions ofFirstReplica) {
        TlsGroup group = new TlsGroup(
                Site.GROUP,
                newPath(site, "-ledger"),
                ofFirstReplica,
                new LedgerAlone().get().toArray(Mount[]::new));
        try (Client authority = Clients.connect(group.config(), group.config().identity(GroupConfig.AUTHORITY));
                Client payer = Clients.connect(group.config(), Identities.generate())) {
            new GroupAuthority(authority).call(new MintAmount(Site.FUNDS, payer.id()));
            List<Money.Pay> payroll = LedgerJobs.payroll(Math.ceilDiv(payments, ROWS_PER_PARTY));
            site.inParallel(payments, number -> payer.call(payroll.get(number / ROWS_PER_PARTY)));
        }
        return group;
    }

    static Job.Run flow(Site site, Door door, int size) throws IOException {
        return command(site, "party", "analyse", "flow", "--input=" + payments(site, size));
    }

    static Job.Run export(Site site, Door door, int size) throws IOException {
        Path table = payments(site, size);
        return () -> {
            Path tables = newPath(site, "-tables");
            var _ = Programs.kingcobra(site.folder(), "analyse", "export", "--input=" + table, "--output=" + tables);
            Site.expect(true, Files.exists(tables.resolve("hops.parquet")), "whether the table exists");
        };
    }

    private static Path payments(Site site, int size) throws IOException {
        Random random = new Random(SEED);
        return table(site, "payer,payee,amount", size, row -> pair(random, size) + "," + (1 + random.nextInt(2_000)));
    }

    /** Rounds of ten sensors. */
    static Job.Run fuse(Site site, Door door, int size) throws IOException {
        Random random = new Random(SEED);
        Path table = table(
                site, "round,sensor,value", size, row -> row / 10 + ",sensor" + row % 10 + ",21." + random.nextInt(10));
        return command(site, "FUSED", "analyse", "fuse", "--local", "--tau=3", "--half-width=1", "--input=" + table);
    }

    static Job.Run merit(Site site, Door door, int size) throws IOException {
        Random random = new Random(SEED);
        Path table = table(
                site,
                "rater,ratee,rating,time",
                size,
                row -> pair(random, size) + "," + (random.nextInt(13) - 2) + ",2026-01-01");
        return command(site, "party", "analyse", "merit", "--seeds=party0", "--ratings=" + table);
    }

    /** Two different parties. Their number grows with the table. */
    private static String pair(Random random, int rows) {
        int parties = Math.max(2, rows / ROWS_PER_PARTY);
        int first = random.nextInt(parties);
        return "party" + first + ",party" + (first + 1 + random.nextInt(parties - 1)) % parties;
    }

    private static Path table(Site site, String header, int rows, IntFunction<String> row) throws IOException {
        return Files.write(
                newPath(site, ".csv"),
                Stream.concat(Stream.of(header), IntStream.range(0, rows).mapToObj(row))
                        .toList());
    }

    private static Path newPath(Site site, String suffix) {
        return site.folder().resolve(site.newNumber() + suffix);
    }

    private static Job.Run command(Site site, String word, String... arguments) {
        return () -> Site.expect(
                true, Programs.kingcobra(site.folder(), arguments).contains(word), "whether the output has " + word);
    }
}
