#!/usr/bin/env bash
# jackson-jr-objects 2.22.4 takes the accessor of a record's component for a bean's getter, and cuts off "is" or "get".
# So it writes the component issued as "sued", and isActive as "active". Its reader expects the whole names.
# Why it matters: a record that it writes and reads again loses these values, without an error.
source "$(dirname "$0")/common.bash"
libraries com.fasterxml.jackson.jr:jackson-jr-objects:2.22.4
cat >"$folder/Names.java" <<'JAVA'
import com.fasterxml.jackson.jr.ob.JSON;

public class Names {
    public record Series(String name, int issued, boolean isActive) {}

    public static void main(String[] arguments) throws Exception {
        String json = JSON.std.asString(new Series("a", 7, true));
        System.out.println(json);
        System.out.println(JSON.std.beanFrom(Series.class, json));
    }
}
JAVA
expect '{"active":true,"name":"a","sued":7}
Series[name=a, issued=0, isActive=false]' "$(java -cp "$libraries" "$folder/Names.java")"
