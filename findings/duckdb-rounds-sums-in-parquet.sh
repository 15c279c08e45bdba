#!/usr/bin/env bash
# DuckDB 1.5.6: the sum of a BIGINT column is a HUGEINT, and COPY writes a HUGEINT to Parquet as a DOUBLE, without a warning.
# The sum 1000000000000000003 comes back as 1000000000000000000. The CSV of the same query is exact.
# Why it matters: "select payer, payee, sum(amount)" is the usual way to make an edge list, and amounts in wei exceed 2^53.
# Cast the sum to DECIMAL(38, 0) or BIGINT before the export: then it is exact.
source "$(dirname "$0")/common.bash"
libraries org.duckdb:duckdb_jdbc:1.5.6.0
cat >"$folder/Sums.java" <<'JAVA'
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.Statement;

class Sums {
    public static void main(String[] arguments) throws Exception {
        try (Connection duckDb = DriverManager.getConnection("jdbc:duckdb:");
                Statement sql = duckDb.createStatement()) {
            sql.execute("create table payments as select * from (values (1000000000000000001::bigint), (2)) t(wei)");
            String[][] exports = {{"sum(wei)", "csv"}, {"sum(wei)", "parquet"}, {"sum(wei)::decimal(38, 0)", "parquet"}};
            for (int i = 0; i < exports.length; i++) {
                String file = "'" + arguments[0] + "/" + i + "." + exports[i][1] + "'";
                sql.execute("copy (select " + exports[i][0] + " as total from payments) to " + file);
                try (ResultSet row = sql.executeQuery("select typeof(total), total::hugeint from " + file)) {
                    row.next();
                    System.out.println(exports[i][0] + " in " + exports[i][1] + ": " + row.getString(1) + " " + row.getString(2));
                }
            }
        }
    }
}
JAVA
expect 'sum(wei) in csv: BIGINT 1000000000000000003
sum(wei) in parquet: DOUBLE 1000000000000000000
sum(wei)::decimal(38, 0) in parquet: DECIMAL(38,0) 1000000000000000003' "$(java -cp "$libraries" "$folder/Sums.java" "$folder")"
