#!/usr/bin/env bash
# jackson-dataformat-cbor 2.19.2 writes a java.util.Map with an indefinite length (bf ... ff), although it knows the size.
# A java.util.List gets its definite length. The COSE header {1: -8} becomes bf0127ff, not a10127.
# Why it matters: RFC 8949, section 4.2.1, forbids indefinite lengths in a deterministic encoding. A header written
# this way has other bytes, and so another signature, than a deterministic writer gives it.
source "$(dirname "$0")/common.bash"
libraries com.fasterxml.jackson.dataformat:jackson-dataformat-cbor:2.19.2
cat >"$folder/Lengths.java" <<'JAVA'
import com.fasterxml.jackson.dataformat.cbor.databind.CBORMapper;
import java.util.*;

class Lengths {
    public static void main(String[] arguments) throws Exception {
        System.out.println("list: " + HexFormat.of().formatHex(new CBORMapper().writeValueAsBytes(List.of(1, -8))));
        System.out.println("map: " + HexFormat.of().formatHex(new CBORMapper().writeValueAsBytes(Map.of(1, -8))));
    }
}
JAVA
expect "list: 820127
map: bf0127ff" "$(java -cp "$libraries" "$folder/Lengths.java")"
