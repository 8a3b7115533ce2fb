package io.whorl.mutation;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.pitest.functional.prelude.Prelude;
import org.pitest.mutationtest.engine.MutationDetails;
import org.pitest.util.Glob;

/** The lines of the working tree's main classes that differ from a commit. A class that has only moved has none. */
final class ChangedLines {
    private static final Pattern FILE = Pattern.compile("\\+\\+\\+ .*/src/main/java/(.*)\\.java");
    private static final Pattern HUNK = Pattern.compile("@@ \\S+ \\+(\\d+).*");
    private static final Pattern NO_CODE = Pattern.compile("\\+\\s*((package |import |/?\\*|//).*)?");

    private final Map<String, BitSet> lines = new TreeMap<>();

    ChangedLines(String commit, List<String> classPatterns) {
        String name = "";
        int number = 0;
        for (String line : diff(commit).lines().toList()) {
            Matcher file = FILE.matcher(line);
            Matcher hunk = HUNK.matcher(line);
            if (file.matches()) {
                name = file.group(1).replace('/', '.');
            } else if (hunk.matches()) {
                number = Integer.parseInt(hunk.group(1));
            } else if (line.startsWith("+")) {
                if (!NO_CODE.matcher(line).matches()) {
                    lines.computeIfAbsent(name, absent -> new BitSet()).set(number);
                }
                number++;
            }
        }
        lines.keySet().removeIf(Prelude.or(Glob.toGlobPredicates(classPatterns)).negate());
    }

    /** Returns the names of the top-level classes that have changed lines. */
    Set<String> classes() {
        return lines.keySet();
    }

    boolean contains(MutationDetails mutant) {
        return lines.get(topLevelClass(mutant)).get(mutant.getLineNumber());
    }

    static String topLevelClass(MutationDetails mutant) {
        return mutant.getClassName().asJavaName().split("\\$")[0];
    }

    private static String diff(String commit) {
        List<String> command = new ArrayList<>(
                List.of("git", "diff-index", "-U0", "-w", "-M", "-l0", "--diff-filter=d", commit, "--"));
        MutationMain.MODULES.forEach(module -> command.add(module + "/src/main/java/*.java"));
        try {
            Process git = new ProcessBuilder(command).redirectErrorStream(true).start();
            String output = new String(git.getInputStream().readAllBytes(), UTF_8);
            if (git.onExit().join().exitValue() != 0) {
                throw new IllegalArgumentException("-Dsince must name a commit, but Git reports: " + output.strip());
            }
            return output;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
