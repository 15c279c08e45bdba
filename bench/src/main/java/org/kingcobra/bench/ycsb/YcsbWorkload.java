package org.kingcobra.bench.ycsb;

import com.google.common.base.Splitter;
import java.util.Properties;

/** YCSB's six core workloads, in the order that YCSB recommends: those that insert records come last. */
public enum YcsbWorkload {
    A("50 % reads, 50 % updates", "readproportion=0.5 updateproportion=0.5"),
    B("95 % reads, 5 % updates", "readproportion=0.95 updateproportion=0.05"),
    C("only reads", "readproportion=1"),
    F("50 % reads, 50 % read-modify-writes", "readproportion=0.5 readmodifywriteproportion=0.5"),
    D(
            "95 % reads of recent records, 5 % inserts",
            "readproportion=0.95 insertproportion=0.05 requestdistribution=latest"),
    /** It has its own table, which lacks the inserts of D. */
    E("95 % scans, 5 % inserts", "scanproportion=0.95 insertproportion=0.05 maxscanlength=100 table=scantable");

    private static final String DEFAULTS =
            "readproportion=0 updateproportion=0 requestdistribution=zipfian table=usertable";

    public final String title;
    private final String settings;

    YcsbWorkload(String title, String settings) {
        this.title = title;
        this.settings = settings;
    }

    Properties properties(Properties overrides) {
        Splitter.MapSplitter pairs = Splitter.on(' ').withKeyValueSeparator('=');
        Properties properties = new Properties();
        properties.putAll(pairs.split(DEFAULTS));
        properties.putAll(pairs.split(settings));
        properties.putAll(overrides);
        return properties;
    }
}
