#!/usr/bin/env bash
# Amazon Corretto Crypto Provider 2.5.0 on Java 17 with G1, Linux x86-64: while another thread verifies Ed25519 signatures,
# System.gc() often returns without a full collection: 41 of 50 calls in one run.
# The JDK's own Ed25519 does not cause that.
# Why it matters: "live heap after System.gc()" is then too high at random, which looks like a leak.
# Repeat the call until the count of full collections has grown.
source "$(dirname "$0")/common.bash"
libraries software.amazon.cryptools:AmazonCorrettoCryptoProvider:2.5.0:linux-x86_64
cat >"$folder/Skipped.java" <<'JAVA'
import com.amazon.corretto.crypto.provider.AmazonCorrettoCryptoProvider;
import java.lang.management.ManagementFactory;
import java.security.*;
import java.util.concurrent.*;

class Skipped {
    static long fullCollections() {
        return ManagementFactory.getGarbageCollectorMXBeans().stream()
                .filter(collector -> collector.getName().equals("G1 Old Generation"))
                .findFirst().orElseThrow().getCollectionCount();
    }

    static boolean skips(Provider provider) throws Exception {
        KeyPair keys = KeyPairGenerator.getInstance("Ed25519").generateKeyPair();
        Signature scheme = Signature.getInstance("EdDSA", provider);
        scheme.initSign(keys.getPrivate());
        scheme.update(new byte[32]);
        byte[] signature = scheme.sign();
        scheme.initVerify(keys.getPublic());
        ExecutorService other = Executors.newSingleThreadExecutor();
        Future<?> verifying = other.submit(() -> {
            do {
                scheme.update(new byte[32]);
            } while (scheme.verify(signature) && !Thread.interrupted());
            return null;
        });
        long before = fullCollections();
        for (int call = 0; call < 50; call++) {
            Thread.sleep(10);
            System.gc();
        }
        long done = fullCollections() - before;
        other.shutdownNow();
        verifying.get();
        System.err.println(provider.getName() + ": " + done + " full collections for 50 calls");
        return done < 50;
    }

    public static void main(String[] arguments) throws Exception {
        System.out.println("skipped beside the JDK's provider: " + skips(Security.getProvider("SunEC")));
        System.out.println("skipped beside Corretto's: " + skips(AmazonCorrettoCryptoProvider.INSTANCE));
    }
}
JAVA
expect "skipped beside the JDK's provider: false
skipped beside Corretto's: true" "$(java -XX:+UseG1GC -cp "$libraries" "$folder/Skipped.java")"
