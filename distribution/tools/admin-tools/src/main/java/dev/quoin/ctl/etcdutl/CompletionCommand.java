package dev.quoin.ctl.etcdutl;

import dev.quoin.ctl.CommandException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Collectors;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Parameters;

/** The scripts hold all commands and options, so that completing starts no JVM. File names are left to the shell. */
@Command(name = "completion", description = "Prints the completion script for bash, zsh, fish or powershell.")
final class CompletionCommand extends OfflineCommand {
    private static final String BASH = """
            _etcdutl() {
              local command=etcdutl word names options current=${COMP_WORDS[COMP_CWORD]}
              for word in "${COMP_WORDS[@]:1:COMP_CWORD-1}"; do
                case "$command $word" in %s) command="$command $word" ;; esac
              done
              case $command in
            %s
              esac
              [[ $current != -* ]] || names=$options
              COMPREPLY=($(compgen -W "$names" -- "$current"))
            }
            complete -o default -F _etcdutl etcdutl
            """;

    private static final String ZSH = """
            #compdef etcdutl
            _etcdutl() {
              local command=etcdutl word names options
              for word in "${(@)words[2,CURRENT-1]}"; do
                case "$command $word" in %s) command="$command $word" ;; esac
              done
              case $command in
            %s
              esac
              compset -P '--*=' && names=
              [[ $PREFIX != -* ]] || names=$options
              if [[ -n $names ]]; then compadd -- ${=names}; else _files; fi
            }
            if [[ $funcstack[1] == _etcdutl ]]; then _etcdutl; else compdef _etcdutl etcdutl; fi
            """;

    private static final String FISH = """
            function __etcdutl_at
              set -l command etcdutl
              for word in (commandline -opc)[2..]
                contains -- "$command $word" %s; and set command "$command $word"
              end
              test "$command" = "$argv"
            end
            %s
            """;

    private static final String POWERSHELL = """
            Register-ArgumentCompleter -Native -CommandName etcdutl -ScriptBlock {
              param($word, $ast, $cursor)
              $all = @{
            %s
              }
              $command = 'etcdutl'
              foreach ($typed in $ast.CommandElements) {
                if ($typed.Extent.EndOffset -lt $cursor -and $all.ContainsKey("$command $typed")) { $command += " $typed" }
              }
              $all[$command][[int]$word.StartsWith('-')] -split ' ' | Where-Object { $_ -and $_.StartsWith($word) }
            }
            """;

    @Parameters(paramLabel = "SHELL", description = "The name of the shell. Example: source <(etcdutl completion bash)")
    private String shell = "";

    /** A command by its full name, and the words that may follow it, separated by spaces. */
    private record Row(String command, String subcommands, String options) {}

    private final List<Row> rows = new ArrayList<>();

    @Override
    void run() throws CommandException {
        collect(spec.root().commandLine());
        String patterns = each("|", row -> "'" + row.command + "'");
        String cases = each(
                "\n",
                row -> "    '%s') names='%s' options='%s' ;;".formatted(row.command, row.subcommands, row.options));
        String script =
                switch (shell) {
                    case "bash" -> BASH.formatted(patterns, cases);
                    case "zsh" -> ZSH.formatted(patterns, cases);
                    case "fish" -> FISH.formatted(patterns.replace('|', ' '), each("\n", CompletionCommand::fish));
                    case "powershell" ->
                        POWERSHELL.formatted(each(
                                "\n",
                                row -> "    '%s' = '%s', '%s'".formatted(row.command, row.subcommands, row.options)));
                    default -> throw new CommandException("the shell must be bash, zsh, fish or powershell");
                };
        out().append(script).flush();
    }

    private static String fish(Row row) {
        String complete = "complete -c etcdutl -n '__etcdutl_at " + row.command + "'";
        String options = complete + (" " + row.options).replace(" --", " -l ");
        return row.subcommands.isEmpty() ? options : options + "\n" + complete + " -f -a '" + row.subcommands + "'";
    }

    private String each(String separator, Function<Row, String> text) {
        return rows.stream().map(text).collect(Collectors.joining(separator));
    }

    private void collect(CommandLine command) {
        rows.add(new Row(
                command.getCommandSpec().qualifiedName(),
                String.join(" ", command.getSubcommands().keySet()),
                command.getCommandSpec().options().stream()
                        .filter(option -> !option.hidden())
                        .map(OptionSpec::longestName)
                        .collect(Collectors.joining(" "))));
        command.getSubcommands().values().forEach(this::collect);
    }
}
