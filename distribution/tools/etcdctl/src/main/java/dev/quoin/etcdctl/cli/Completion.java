package dev.quoin.etcdctl.cli;

import dev.quoin.gocompat.flags.CommandTree;
import java.util.List;
import java.util.function.BiFunction;

/** Shell completion. The scripts call {@code etcdctl __complete WORD...}, whose last word is the one being typed. */
public final class Completion {
    public static final String COMMAND = "__complete";

    private Completion() {}

    public static String script(String shell) {
        return switch (shell) {
            case "bash" -> """
                    _etcdctl() {
                      local words candidate
                      read -ra words <<<"${COMP_LINE:0:COMP_POINT}"
                      [[ ${COMP_LINE:0:COMP_POINT} != *' ' ]] || words+=('')
                      COMPREPLY=()
                      while IFS= read -r candidate; do
                        COMPREPLY+=("$(printf %q "$candidate")")
                      done < <("${words[0]}" __complete "${words[@]:1}" 2>/dev/null)
                      [[ ${COMPREPLY[0]:-} != */ ]] || compopt -o nospace 2>/dev/null
                    }
                    complete -o default -F _etcdctl etcdctl""";
            case "zsh" -> """
                    #compdef etcdctl
                    _etcdctl() {
                      local -a all
                      all=(${(f)"$("${words[1]}" __complete "${(@)words[2,CURRENT]}" 2>/dev/null)"})
                      (( $#all )) || { _files; return }
                      compadd -S '' -- ${(M)all:#*/}
                      compadd -- ${all:#*/}
                    }
                    compdef _etcdctl etcdctl""";
            case "fish" ->
                "complete -c etcdctl -f -a '(etcdctl __complete (commandline -opc)[2..] (commandline -ct) 2>/dev/null)'";
            case "powershell" -> """
                    Register-ArgumentCompleter -Native -CommandName etcdctl -ScriptBlock {
                      param($word, $ast)
                      $words = @($ast.CommandElements | Select-Object -Skip 1 | ForEach-Object { "$_" })
                      if (-not $word) { $words += '' }
                      etcdctl __complete @words 2>$null
                    }""";
            default -> throw Exit.error(Exit.ERROR, "the shell must be bash, zsh, fish or powershell");
        };
    }

    /**
     * The candidates for the last word: commands, options, or keys.
     *
     * @param keys the keys that begin with a prefix, given the options typed so far
     */
    public static <C> List<String> candidates(
            CommandTable<C> table, List<String> words, BiFunction<Arguments, String, List<String>> keys) {
        String typed = words.isEmpty() ? "" : words.get(words.size() - 1);
        CommandTree.Found found = table.tree().find(words.subList(0, Math.max(0, words.size() - 1)));
        Command<C> command = table.find(found.name());
        List<String> all = List.of();
        if (typed.startsWith("-")) {
            all = table.options(command).stream()
                    .map(option -> option.names().get(0))
                    .toList();
        } else if (command == null) {
            all = found.unknown() == null ? table.tree().children(found.name()) : List.of();
        } else if (command.synopsis().matches("\\[?KEY.*")) {
            Arguments arguments = table.parse(command, found.rest());
            all = arguments.count() == 0 ? keys.apply(arguments, typed) : List.of();
        }
        return all.stream().filter(candidate -> candidate.startsWith(typed)).toList();
    }
}
