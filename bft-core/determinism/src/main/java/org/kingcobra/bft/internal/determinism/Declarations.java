package org.kingcobra.bft.internal.determinism;

import java.util.Map;
import java.util.function.Consumer;

/**
 * How a typed service was declared.
 *
 * @param factory the function that has declared its handlers
 * @param caller the class whose constructor calls the factory
 * @param repeat runs the factory again on an empty state, and calls an observer from within each declaration
 * @param newestVersion the newest version that the factory declares
 * @param constraints the text of the validation rules of its requests, by the name of the class
 */
public record Declarations(
        Object factory,
        Class<?> caller,
        Consumer<Runnable> repeat,
        int newestVersion,
        Map<String, String> constraints) {}
