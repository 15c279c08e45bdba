package org.kingcobra.bft.internal.execution.governance;

import com.google.common.collect.Iterables;
import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import org.kingcobra.bft.internal.codec.Codec;
import org.kingcobra.bft.internal.storage.Release;
import org.kingcobra.bft.internal.storage.state.StateImage;
import org.kingcobra.bft.model.MalformedStateException;

/**
 * What a state says about releases. Any release can read this from any checkpoint, without restoring it.
 *
 * @param last the release that has executed the last batch
 * @param ordered the release that the authority has ordered for the next checkpoint; 0 if there is none
 * @param javaRelease the stored value of {@link JavaRelease}
 */
public record ReleaseState(long last, long ordered, long javaRelease) {
    static final String LAST = "release";
    static final String ORDERED = "ordered-release";
    static final String JAVA = "java-release";

    private static final long AFTER_JAVA_17 = 18;

    /** Reads the cells from a whole state. */
    public static ReleaseState of(StateImage state) throws MalformedStateException {
        List<ByteString> pages = new ArrayList<>();
        for (int index : pagesIn(state)) {
            if (index < 0 || index >= state.pages().size()) {
                throw new MalformedStateException("expected as many pages as the summary of a state names");
            }
            pages.add(state.pages().get(index).bytes());
        }
        return of(state, pages);
    }

    /** The indexes of the pages that hold the cells. It reads only the summary. */
    public static List<Integer> pagesIn(StateImage state) throws MalformedStateException {
        return List.copyOf(cellsIn(state).values());
    }

    /** Reads the cells from the summary of a state and its {@link #pagesIn}. */
    public static ReleaseState of(StateImage summary, List<ByteString> pages) throws MalformedStateException {
        Map<String, Long> cells = new TreeMap<>();
        Iterator<ByteString> page = pages.iterator();
        for (String name : cellsIn(summary).keySet()) {
            cells.put(name, Codec.LONG.decode(page.next()));
        }
        return new ReleaseState(
                cells.getOrDefault(LAST, (long) Release.FIRST),
                cells.getOrDefault(ORDERED, 0L),
                cells.getOrDefault(JAVA, 0L));
    }

    private static SortedMap<String, Integer> cellsIn(StateImage state) throws MalformedStateException {
        SortedMap<String, Integer> indexes = new TreeMap<>();
        int index = 0;
        for (StateImage.SpaceLayout core : Iterables.limit(state.layout(), 1)) {
            for (StateImage.CollectionLayout collection : core.collections()) {
                if (List.of(LAST, ORDERED, JAVA).contains(collection.name())) {
                    indexes.put(collection.name(), index);
                }
                index += collection.pages();
            }
        }
        return indexes;
    }

    /** The release of the next batch, if this is the state at a checkpoint. */
    public long afterCheckpoint(Platform own) {
        return isHaltedByJava(own) ? own.release() : Math.max(last, ordered);
    }

    /** Why a replica on this platform could not continue from this state, even after a switch to its release. */
    public Optional<String> obstacleTo(Platform own) {
        long java = last > Release.FIRST || javaRelease == 0
                ? javaRelease
                : isHaltedByJava(own) ? own.java() : Math.max(javaRelease, JavaRelease.OLDEST);
        if (ordered > last && ordered != own.release()) {
            return Optional.of("the group has ordered " + Release.describe(ordered) + ", and this is "
                    + Release.describe(own.release()) + ": use the ordered release");
        } else if (own.release() - last > ReleaseSwitch.STEP_MAX) {
            return Optional.of("one switch skips at most " + ReleaseSwitch.STEP_MAX + " releases: switch to release "
                    + (last + ReleaseSwitch.STEP_MAX) + " first");
        } else if (java != 0 && java != own.java()) {
            return Optional.of("the group continues on Java " + java + ", and this is Java " + own.java()
                    + ": run the new release on Java " + java);
        }
        return Optional.empty();
    }

    /**
     * Release 1 can halt only for a change of Java. So a switch from it orders the Java release after the one on which the group
     * continues, and any later release of KingCobra may take over. A group that has halted for Java 18 continues on the oldest Java.
     */
    boolean isHaltedByJava(Platform own) {
        long continued = javaRelease == AFTER_JAVA_17 ? JavaRelease.OLDEST : javaRelease - 1;
        return last == Release.FIRST && own.release() > last && own.java() > 0 && own.java() == continued;
    }
}
