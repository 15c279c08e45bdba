package org.kingcobra.bft.internal.order;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;

class OrderSettingsTest {
    @Test
    void anInvalidSettingIsRefusedByName() {
        refuses(
                "window",
                () -> OrderSettings.DEFAULT
                        .withWindow(0, 4)
                        .withBatchesUpTo(1, 1)
                        .withPendingEnvelopesMax(1)
                        .withTimersMicros(1, 1, 1));
        refuses(
                "checkpoint interval",
                () -> OrderSettings.DEFAULT
                        .withWindow(3, 2)
                        .withBatchesUpTo(1, 1)
                        .withPendingEnvelopesMax(1)
                        .withTimersMicros(1, 1, 1));
        refuses(
                "envelope",
                () -> OrderSettings.DEFAULT
                        .withWindow(1, 1)
                        .withBatchesUpTo(0, 1)
                        .withPendingEnvelopesMax(1)
                        .withTimersMicros(1, 1, 1));
        refuses(
                "byte",
                () -> OrderSettings.DEFAULT
                        .withWindow(1, 1)
                        .withBatchesUpTo(1, 0)
                        .withPendingEnvelopesMax(1)
                        .withTimersMicros(1, 1, 1));
        refuses(
                "pool",
                () -> OrderSettings.DEFAULT
                        .withWindow(1, 1)
                        .withBatchesUpTo(1, 1)
                        .withPendingEnvelopesMax(0)
                        .withTimersMicros(1, 1, 1));
        refuses(
                "leader timeout",
                () -> OrderSettings.DEFAULT
                        .withWindow(1, 1)
                        .withBatchesUpTo(1, 1)
                        .withPendingEnvelopesMax(1)
                        .withTimersMicros(0, 1, 1));
        refuses(
                "status period",
                () -> OrderSettings.DEFAULT
                        .withWindow(1, 1)
                        .withBatchesUpTo(1, 1)
                        .withPendingEnvelopesMax(1)
                        .withTimersMicros(1, 0, 1));
        refuses(
                "idle status period",
                () -> OrderSettings.DEFAULT
                        .withWindow(1, 1)
                        .withBatchesUpTo(1, 1)
                        .withPendingEnvelopesMax(1)
                        .withTimersMicros(1, 2, 1));
    }

    private static void refuses(String named, Executable made) {
        IllegalArgumentException refused = assertThrows(IllegalArgumentException.class, made);
        assertTrue(String.valueOf(refused.getMessage()).contains(named), refused.getMessage());
    }

    @Test
    void theSmallestValidSettingsAreAccepted() {
        assertEquals(
                3,
                OrderSettings.DEFAULT
                        .withWindow(1, 1)
                        .withBatchesUpTo(1, 1)
                        .withPendingEnvelopesMax(1)
                        .withTimersMicros(1, 1, 1)
                        .logLength());
    }
}
