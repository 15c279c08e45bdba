package org.kingcobra.cli;

import java.util.List;
import picocli.CommandLine;

/**
 * Subcommands that the help lists under one heading.
 *
 * @param commands classes with picocli's {@code @Command}. Each returns an {@link ExitCode}
 */
public record CommandGroup(String heading, List<Class<?>> commands) {
    public static CommandGroup of(String heading, Class<?>... commands) {
        return new CommandGroup(heading, List.of(commands));
    }

    static String nameOf(Class<?> command) {
        return command.getAnnotation(CommandLine.Command.class).name();
    }
}
