package org.kingcobra.cli.group;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.kingcobra.bft.internal.storage.Release;
import org.kingcobra.bft.service.ChangeSetting;
import org.kingcobra.bft.service.ChangeSetting.ActiveSetting;

class SettingLinesTest {
    private static final int JAVA = Runtime.version().feature();
    private static final ActiveSetting RELEASE = new ActiveSetting("host", "release", "" + Release.NUMBER);
    private static final String NEXT = "" + (Release.NUMBER + 1);

    private static ActiveSetting java(int feature) {
        return new ActiveSetting("host", "javaRelease", "" + feature);
    }

    private static SettingLines of(ActiveSetting... settings) {
        return new SettingLines(List.of(settings), Set.of());
    }

    private static void assertRefused(SettingLines settings, String assignment, String part) {
        Exception refusal = assertThrows(IllegalArgumentException.class, () -> settings.request(assignment));
        assertTrue(refusal.toString().contains(part), refusal::toString);
    }

    @Test
    void aGroupOfReleaseOneIsHaltedByTheNextJavaReleaseAndOnlyOnce() {
        assertEquals(
                new ChangeSetting("javaRelease", "" + (JAVA + 1)).requestTo("host"),
                of(java(JAVA)).request("release=" + Release.NUMBER));
        assertEquals(
                new ChangeSetting("javaRelease", "26").requestTo("host"),
                of(java(17)).request("release=" + Release.NUMBER));
        assertRefused(of(java(JAVA + 1)), "release=" + Release.NUMBER, "ordered already");
        assertRefused(of(java(JAVA)), "release=" + NEXT, "expected at most release=" + Release.NUMBER);
        assertRefused(of(java(JAVA)), "release=1", "expected release=" + Release.NUMBER);
    }

    @ParameterizedTest
    @ValueSource(strings = {"0.2.0", "", "0", "30"})
    void aMistypedReleaseIsNotSent(String value) {
        assertRefused(of(java(JAVA), RELEASE), "release=" + value, "'kingcobra version'");
    }

    @Test
    void aReleaseAboveTheCommandsOwnIsNotOrderedInAnyWay() {
        assertRefused(of(java(JAVA), RELEASE), "release=" + NEXT, "install that release");
        assertRefused(of(java(JAVA), RELEASE), "host.release=" + NEXT, "install that release");
        ChangeSetting proposed = new ChangeSetting("release", NEXT);
        assertThrows(IllegalArgumentException.class, () -> SettingLines.checkRelease(proposed.requestTo("host")));
        SettingLines.checkRelease(proposed.requestTo("shop"));
    }

    @Test
    void aRepeatedSwitchChangesNothing() {
        assertTrue(of(java(JAVA), RELEASE).keepsRelease("release=" + Release.NUMBER));
        assertFalse(of(java(JAVA), RELEASE).keepsRelease("release=" + NEXT));
        assertFalse(of(java(JAVA)).keepsRelease("release=" + Release.NUMBER));
    }

    @Test
    void aServiceSettingOfTheSameNameIsNotTakenForTheRelease() {
        SettingLines settings = of(java(JAVA), RELEASE, new ActiveSetting("shop", "release", "spring"));

        String own = "" + Release.NUMBER;
        assertRefused(settings, "release=" + own, "host.release");
        assertEquals(new ChangeSetting("release", own).requestTo("host"), settings.request("host.release=" + own));
    }
}
