package org.kingcobra.testing;

import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.kingcobra.bft.internal.storage.log.Storage;
import org.kingcobra.bft.internal.storage.log.VoteRing;

/** A disk whose faults are chosen by hand. */
public final class TestStorage implements Storage {
    public final TreeMap<String, ByteString> files = new TreeMap<>();

    private final TreeMap<String, ByteString> synced = new TreeMap<>();
    public final List<QuarantinedFiles> quarantined = new ArrayList<>();
    /** The retired files, which a crash deletes. */
    public final TreeMap<String, ByteString> retired = new TreeMap<>();

    private long freeBytes = Long.MAX_VALUE;
    private boolean failsHalfWay;

    /** The bytes that partial reads have returned so far. Only pages and their indexes are read in that way. */
    public long pageBytesRead;

    @Override
    public Outcome append(String file, ByteString bytes) {
        if (bytes.size() > freeBytes) {
            return Outcome.NO_SPACE;
        }
        if (failsHalfWay) {
            put(file, bytes.substring(0, bytes.size() / 2));
            return Outcome.FAILED;
        }
        put(file, bytes);
        return Outcome.WRITTEN;
    }

    private void put(String file, ByteString bytes) {
        files.merge(file, bytes, ByteString::concat);
    }

    @Override
    public void delete(String file) {
        files.remove(file);
        retired.remove(file);
    }

    @Override
    public void retire(String file) {
        retired.put(file, read(file));
        files.remove(file);
    }

    @Override
    public long freeBytes() {
        return freeBytes;
    }

    @Override
    public SortedSet<String> files() {
        return new TreeSet<>(files.keySet());
    }

    @Override
    public ByteString read(String file) {
        return files.getOrDefault(file, ByteString.EMPTY);
    }

    @Override
    public byte[] read(String file, int offset, int length) {
        byte[] bytes = Storage.slice(retired.getOrDefault(file, read(file)), offset, length);
        pageBytesRead += bytes.length;
        return bytes;
    }

    public void setFreeBytes(long bytes) {
        freeBytes = bytes;
    }

    public void failHalfWay(boolean fails) {
        failsHalfWay = fails;
    }

    public void sync() {
        synced.clear();
        synced.putAll(files);
    }

    /**
     * Simulates a power failure. This percentage of each file's unsynced bytes survives, and deletions may be undone.
     */
    public void crash(int percent) {
        TreeMap<String, ByteString> left = new TreeMap<>(synced);
        if (percent > 50) {
            left.keySet().retainAll(files.keySet());
        }
        files.forEach((file, bytes) -> {
            ByteString safe = synced.getOrDefault(file, ByteString.EMPTY);
            int begin = bytes.startsWith(safe) ? safe.size() : 0;
            int kept = (int) ((bytes.size() - begin) * (long) percent / 100);
            if (begin + kept > 0) {
                left.put(file, bytes.substring(0, begin + kept));
            }
        });
        retired.clear();
        files.clear();
        files.putAll(left);
        sync();
    }

    /** A copy of this disk as a crash would leave it. */
    public TestStorage asAfterACrash() {
        TestStorage other = new TestStorage();
        other.files.putAll(synced);
        other.sync();
        return other;
    }

    public void flipBit(String file, int at) {
        byte[] bytes = read(file).toByteArray();
        bytes[at] ^= 1;
        replace(file, ByteString.copyFrom(bytes));
    }

    /** Replaces a file's synced content. */
    private void replace(String file, ByteString content) {
        files.put(file, content);
        synced.put(file, content);
    }

    public void truncate(String file, int bytes) {
        replace(file, read(file).substring(0, bytes));
    }

    @Override
    public Outcome quarantineFiles(String reason, long lastSequence) {
        if (freeBytes < reason.length()) {
            return Outcome.NO_SPACE;
        }
        quarantined.add(new QuarantinedFiles(reason, lastSequence, new TreeMap<>(files)));
        files.keySet().removeIf(file -> !VoteRing.holds(file));
        synced.keySet().removeIf(file -> !VoteRing.holds(file));
        return Outcome.WRITTEN;
    }

    @Override
    public void discardQuarantined(long sequence) {
        quarantined.removeIf(kept -> kept.lastSequence() <= sequence);
    }

    /** Files that were quarantined together. */
    public record QuarantinedFiles(String reason, long lastSequence, SortedMap<String, ByteString> files) {}
}
