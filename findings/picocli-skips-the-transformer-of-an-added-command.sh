#!/usr/bin/env bash
# picocli 4.7.7 applies a subcommand's modelTransformer if an annotation lists the subcommand, or if it is added as a CommandLine.
# If addSubcommand gets its class, the transformer never runs.
# Why it matters: a program that adds its commands lazily loses generated options or help, without an error.
source "$(dirname "$0")/common.bash"
libraries info.picocli:picocli:4.7.7
cat >"$folder/Added.java" <<'JAVA'
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;

public class Added {
    public static class Mark implements CommandLine.IModelTransformer {
        public CommandSpec transform(CommandSpec command) {
            return command.version("transformed");
        }
    }

    @Command(name = "inner", version = "untouched", modelTransformer = Mark.class)
    public static class Inner {}

    @Command(subcommands = Inner.class)
    public static class Outer {}

    static void show(String way, CommandLine line) {
        line.parseArgs("inner");
        System.out.println(way + ": " + line.getSubcommands().get("inner").getCommandSpec().version()[0]);
    }

    public static void main(String[] arguments) {
        show("listed", new CommandLine(new Outer()));
        show("added as a CommandLine", new CommandLine(CommandSpec.create()).addSubcommand(new CommandLine(Inner.class)));
        show("added as a class", new CommandLine(CommandSpec.create()).addSubcommand(Inner.class));
    }
}
JAVA
expect 'listed: transformed
added as a CommandLine: transformed
added as a class: untouched' "$(java -cp "$libraries" "$folder/Added.java")"
