package org.kingcobra.spark;

import static org.apache.spark.sql.functions.col;

import java.math.BigDecimal;
import java.util.Arrays;
import java.util.Map;
import org.apache.spark.api.java.JavaRDD;
import org.apache.spark.graphx.Edge;
import org.apache.spark.graphx.Graph;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.RowFactory;
import org.apache.spark.sql.SparkSession;
import org.apache.spark.sql.types.StructType;
import org.apache.spark.storage.StorageLevel;
import scala.Tuple2;
import scala.reflect.ClassTag;

/**
 * Computes flow sums, components, trail gaps and the tax audit from the hops of {@code kingcobra analyse export}. No table is
 * collected on the driver. docs/how-to/analyze-payments.md describes the arguments and the output.
 */
public final class FlowJob {
    private static final String ASSET = "spark.kingcobra.asset";
private static final String EDGES = """
            SELECT payer, payee, sum(amount) AS amount, sum(payments) AS payments
            FROM period WHERE payer <> payee GROUP BY payer, payee""";
    private static final String SUMS = """
            SELECT party, sum(inflow) AS inflow, sum(outflow) AS outflow
            FROM (SELECT payee AS party, amount AS inflow, 0L AS outflow FROM edges
                  UNION ALL SELECT payer, 0L, amount FROM edges
                  UNION ALL SELECT payer, 0L, 0L FROM period WHERE payer = payee AND payments > 0)
            GROUP BY party""";
    private static final String PARTIES = """
            SELECT sums.party, inflow, outflow, s.party AS strong, w.party AS weak
            FROM sums JOIN ids own ON own.party = sums.party
            JOIN strong ON strong.id = own.id JOIN ids s ON s.id = strong.label
            JOIN weak ON weak.id = own.id JOIN ids w ON w.id = weak.label""";
    private static final String TRAILS = """
            SELECT coin, count_if(given) AS hops, max_by(party, step) AS holder, count_if(gap) AS gaps
            FROM (SELECT coin, 2 * time + int(given) AS step, party, given,
                         NOT given AND NOT (lag(given) OVER trail <=> true AND lag(party) OVER trail <=> party
                                            AND lag(position) OVER trail <=> position) AS gap
                  FROM (SELECT time, party, given,
                               bigint(split_part(item, ':', 1)) AS coin, split_part(item, ':', 2) AS position
                        FROM (SELECT time, payer AS party, false AS given, explode(split(taken, ' ')) AS item FROM hops
                              UNION ALL SELECT time, payee, true, explode(split(paid, ' ')) FROM hops
                              UNION ALL SELECT time, payer, true, `change` FROM hops)
                        WHERE item <> '')
                  WINDOW trail AS (PARTITION BY coin ORDER BY time, given))
            GROUP BY coin""";
    private static final String TAX = """
            SELECT party, inflow - outflow + paid AS base, paid,
                   string(greatest(inflow - outflow + paid, 0) * :rate - paid) AS shortfall
            FROM (SELECT sums.*, coalesce(tax.amount, 0) - coalesce(refund.amount, 0) AS paid
                  FROM sums LEFT JOIN edges tax ON tax.payer = party AND tax.payee = :hub
                  LEFT JOIN edges refund ON refund.payee = party AND refund.payer = :hub)
            WHERE party <> :hub AND NOT EXISTS (SELECT 1 FROM hops WHERE kind = 'MINTED' AND payer = party)""";

    private FlowJob() {}

    public static void main(String[] arguments) {
        if (arguments.length < 2 || arguments.length == 4) {
            System.err.println("expected HOPS OUTPUT [FROM [TAX_HUB TAX_RATE [EXEMPT...]]]");
            System.exit(2);
        }
        String output = arguments[1];
        long from = arguments.length > 2 ? Long.parseLong(arguments[2]) : 0;
        SparkSession spark = SparkSession.builder()
                .appName("KingCobra flow")
                .config("spark.sql.ansi.enabled", true) // a sum that overflows is an error
                .getOrCreate();
        try {
            hopsOfOneAsset(spark, arguments[0]).createOrReplaceTempView("hops");
            spark.table("hops").where(col("time").geq(from)).createOrReplaceTempView("period");
            spark.sql(EDGES).write().parquet(output + "/edges");
            spark.read().parquet(output + "/edges").createOrReplaceTempView("edges");
            spark.sql(SUMS).cache().createOrReplaceTempView("sums");
            findComponents(spark);
            spark.sql(PARTIES).write().parquet(output + "/parties");
            spark.sql(TRAILS).write().parquet(output + "/trails");
            if (arguments.length > 4) {
                if (spark.table("sums")
                        .where(col("party").equalTo(arguments[3]))
                        .isEmpty()) {
                    throw new IllegalArgumentException("expected a party's full name as tax hub, got " + arguments[3]);
                }
                Object[] exempt = Arrays.copyOfRange(arguments, 5, arguments.length);
                spark.sql(TAX, Map.<String, Object>of("hub", arguments[3], "rate", new BigDecimal(arguments[4])))
                        .where(col("party").isin(exempt).equalTo(false))
                        .write()
                        .parquet(output + "/tax");
            }
        } finally {
            spark.stop();
        }
    }

    /** Amounts of different assets have no sum. */
private static Dataset<Row> hopsOfOneAsset(SparkSession spark, String path) {
String asset = spark.conf().get(ASSET, "coin");
Dataset<Row> all = spark.read().parquet(path);
Dataset<Row> chosen = all.where(col("asset").equalTo(asset));
if (!all.where(col("asset").notEqual(asset)).isEmpty()) {
String advice = "choose an asset with --conf " + ASSET + "=NAME";
if (chosen.isEmpty()) {
throw new IllegalArgumentException("the hops have no payment of " + asset + ": " + advice);
}
System.err.println("analysing only " + asset + ", although the hops have other assets: " + advice);
}
return chosen;
}

/** GraphX labels a component with its least vertex. Parties are numbered in order, so that is its least party. */
    private static void findComponents(SparkSession spark) {
        JavaRDD<Row> ids = spark.sql("SELECT party FROM sums ORDER BY party")
                .javaRDD()
                .zipWithIndex()
                .map(pair -> RowFactory.create(pair._1().getString(0), pair._2()));
        spark.createDataFrame(ids.cache(), StructType.fromDDL("party STRING, id LONG"))
                .createOrReplaceTempView("ids");
        Dataset<Row> links =
                spark.sql("SELECT a.id, b.id FROM edges JOIN ids a ON a.party = payer JOIN ids b ON b.party = payee");
        ClassTag<String> tag = ClassTag.apply(String.class);
        Graph<String, String> graph = Graph.apply(
                ids.map(row -> new Tuple2<Object, String>(row.getLong(1), "")).rdd(),
                links.javaRDD()
                        .map(row -> new Edge<>(row.getLong(0), row.getLong(1), ""))
                        .rdd(),
                "",
                StorageLevel.MEMORY_AND_DISK(),
                StorageLevel.MEMORY_AND_DISK(),
                tag,
                tag);
        labels(spark, graph.ops().stronglyConnectedComponents(Integer.MAX_VALUE))
                .createOrReplaceTempView("strong");
        labels(spark, graph.ops().connectedComponents()).createOrReplaceTempView("weak");
    }

    private static Dataset<Row> labels(SparkSession spark, Graph<Object, String> labeled) {
        return spark.createDataFrame(
                labeled.vertices().toJavaRDD().map(pair -> RowFactory.create(pair._1(), pair._2())),
                StructType.fromDDL("id LONG, label LONG"));
    }
}
