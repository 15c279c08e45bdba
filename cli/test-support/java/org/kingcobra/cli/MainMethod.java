package org.kingcobra.cli;

import java.lang.reflect.Constructor;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;

/** Starts a program in this JVM as the {@code java} command does, so the program may be a compact source file. */
public final class MainMethod {
    private MainMethod() {}

    public static void run(Class<?> program, String... arguments) throws ReflectiveOperationException {
        Method main = find(program);
        main.setAccessible(true);
        Object instance = Modifier.isStatic(main.getModifiers()) ? null : create(program);
        main.invoke(instance, main.getParameterCount() == 0 ? new Object[0] : new Object[] {arguments});
    }

    private static Method find(Class<?> program) throws NoSuchMethodException {
        try {
            return program.getDeclaredMethod("main", String[].class);
        } catch (NoSuchMethodException _) {
            return program.getDeclaredMethod("main");
        }
    }

    private static Object create(Class<?> program) throws ReflectiveOperationException {
        Constructor<?> constructor = program.getDeclaredConstructor();
        constructor.setAccessible(true);
        return constructor.newInstance();
    }
}
