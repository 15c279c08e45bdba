#!/usr/bin/env bash
# co.nstant.in:cbor 0.9 writes "canonical" maps by default, but compares the bytes of keys as signed numbers.
# So the key 200 (18c8) comes before 100 (1864), and the COSE label 395 (01 8b) before 260 (01 04).
# RFC 7049 and RFC 8949 both put these keys in ascending order.
# Why it matters: a protected header with 395 and a label such as 258 or 260 has other bytes, and so another signature,
# than a deterministic writer gives it.
source "$(dirname "$0")/common.bash"
libraries co.nstant.in:cbor:0.9
cat >"$folder/Keys.java" <<'JAVA'
import co.nstant.in.cbor.*;
import co.nstant.in.cbor.model.*;
import java.io.ByteArrayOutputStream;

class Keys {
    public static void main(String[] arguments) throws Exception {
        Map map = new Map();
        for (int key : new int[] {1, 100, 200, 260, 395}) {
            map.put(new UnsignedInteger(key), new UnsignedInteger(0));
        }
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        new CborEncoder(bytes).encode(map);
        System.out.println("keys as written: " + ((Map) CborDecoder.decode(bytes.toByteArray()).get(0)).getKeys());
    }
}
JAVA
expect "keys as written: [1, 200, 100, 395, 260]" "$(java -cp "$libraries" "$folder/Keys.java")"
