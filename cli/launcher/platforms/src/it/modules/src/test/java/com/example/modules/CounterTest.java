package com.example.modules;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

class CounterTest {
    @Test
    void aGroupRunsOnTheModulePath() {
        assertTrue(Counter.class.getModule().isNamed());
        assertEquals("2", Counter.countToTwo());
    }
}
