#!/usr/bin/env bash
# An Ed25519 private key has 32 bytes (RFC 8032). When sshpk 1.18.0 writes one as PKCS #8, it treats the key as an integer.
# So a key that begins with 00 and a byte below 80 loses its first byte. That is one random key in 512.
# sshpk reads its own file back, but the JDK refuses it.
# Why it matters: a conversion of users' keys passes a small test, and then fails for some users.
source "$(dirname "$0")/common.bash"
packages sshpk@1.18.0
cat >"$folder/convert.mjs" <<'JS'
import { createPrivateKey } from 'node:crypto'
import sshpk from 'sshpk'

for (const start of ['0707', '0080', '0007']) {
  const seed = start + '07'.repeat(30)
  const key = Buffer.from(`302e020100300506032b657004220420${seed}`, 'hex')
  const pem = createPrivateKey({ key, format: 'der', type: 'pkcs8' }).export({ format: 'pem', type: 'pkcs8' })
  const written = sshpk.parsePrivateKey(pem).toString('pkcs8')
  console.log(start, sshpk.parsePrivateKey(written).part.k.data.toString('hex') === seed, written.replace(/-----.*|\n/g, ''))
}
JS
cat >"$folder/Load.java" <<'JAVA'
import java.security.KeyFactory;
import java.security.spec.InvalidKeySpecException;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.Base64;
import java.util.Scanner;

public class Load {
    public static void main(String[] arguments) throws Exception {
        for (Scanner input = new Scanner(System.in); input.hasNext(); ) {
            System.out.print(input.next() + ": round trip " + input.next());
            byte[] der = Base64.getDecoder().decode(input.next());
            System.out.print(", " + der[15] + " bytes, ");
            try {
                KeyFactory.getInstance("Ed25519").generatePrivate(new PKCS8EncodedKeySpec(der));
                System.out.println("accepted");
            } catch (InvalidKeySpecException e) {
                System.out.println("refused");
            }
        }
    }
}
JAVA
expect "0707: round trip true, 32 bytes, accepted
0080: round trip true, 32 bytes, accepted
0007: round trip true, 31 bytes, refused" "$(node "$folder/convert.mjs" | java "$folder/Load.java")"
