#!/usr/bin/env bash
# com.authlete:cbor 1.19 writes the integers from 2^31 to 2^32 - 1 in eight bytes, and their negative counterparts too.
# All other sizes get the shortest form. RFC 8949, section 4.2.1, asks for four bytes: 1a80000000, not 1b0000000080000000.
# Decoding a correct number and encoding it again changes its bytes.
# Why it matters: a protected COSE header with such a number, like a time from 2038 on or a long log's size, differs from
# that of a deterministic writer. Compare with this library outside that range only, and never re-encode signed bytes.
source "$(dirname "$0")/common.bash"
libraries com.authlete:cbor:1.19
cat >"$folder/Widths.java" <<'JAVA'
import com.authlete.cbor.*;
import java.util.HexFormat;

class Widths {
    public static void main(String[] arguments) throws Exception {
        HexFormat hex = HexFormat.of();
        for (long number : new long[] {2147483647L, 2147483648L, 4294967295L, -2147483649L}) {
            System.out.println(number + " is " + hex.formatHex(new CBORizer().cborize(number).encode()));
        }
        System.out.println("1a80000000 becomes " + hex.formatHex(new CBORDecoder(hex.parseHex("1a80000000")).next().encode()));
    }
}
JAVA
expect "2147483647 is 1a7fffffff
2147483648 is 1b0000000080000000
4294967295 is 1b00000000ffffffff
-2147483649 is 3b0000000080000000
1a80000000 becomes 1b0000000080000000" "$(java -cp "$libraries" "$folder/Widths.java")"
