package io.whorl.internal.settings;

import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Compares the names of properties and environment variables. As in Spring Boot, case and separators do not matter:
 * {@code contact-points}, {@code whorl.contactPoints} and {@code WHORL_CONTACT_POINTS} are the same.
 */
public final class SettingNames {
    private static final Pattern PREFIX = Pattern.compile("(?i)^whorl[._]");

    private static final Pattern FOREIGN = Pattern.compile(
            "WHORL_(AT|LOCAL|CONFIG|(\\w+_)?(SERVICE_HOST|SERVICE_PORT\\w*|PORT_\\d+_\\w+))|whorl\\.testkit\\..*");

    /** Kubernetes sets such a variable to a URL, whereas a user sets it to a number. */
    private static final Pattern PORT_VARIABLE = Pattern.compile("WHORL_(\\w+_)?PORT");

    private SettingNames() {}

    /**
     * Returns true if a name has Whorl's prefix, and no other known purpose. The command line and the testkit have names
     * of their own, and Kubernetes defines variables for each service whose name begins with whorl.
     */
    public static boolean isForNode(String name, String value) {
        boolean isServiceUrl = PORT_VARIABLE.matcher(name).matches() && value.contains("://");
        return PREFIX.matcher(name).find() && !FOREIGN.matcher(name).matches() && !isServiceUrl;
    }

    /** Returns true if a name is written as an environment variable. */
    public static boolean isVariable(String name) {
        return name.startsWith("WHORL_");
    }

    /** Returns true if a name, with or without the prefix, is one of the known names. */
    public static boolean isAmong(String name, List<String> known) {
        return known.stream().map(SettingNames::normalize).anyMatch(normalize(name)::equals);
    }

    /** Returns a clause that suggests the most similar of the known names. */
    public static String suggestion(String unknown, Stream<String> known) {
        if (normalize(unknown).equals("port")) {
            return "set the port with " + spellLike(unknown, "listen") + "=HOST:PORT";
        }
        String nearest = known.min(Comparator.comparingDouble(name -> difference(normalize(unknown), normalize(name))))
                .orElseThrow();
        return "the nearest known name is " + spellLike(unknown, nearest);
    }

    /** Writes a known name as the example is written: as a variable, or as a property with or without the prefix. */
    static String spellLike(String example, String name) {
        if (isVariable(example)) {
            return "WHORL_" + name.replace('-', '_').toUpperCase(Locale.ROOT);
        }
        return PREFIX.matcher(example).find() ? "whorl." + name : name;
    }

    private static String normalize(String name) {
        return PREFIX.matcher(name).replaceFirst("").replaceAll("[-._]", "").toLowerCase(Locale.ROOT);
    }

    /** Returns the share of both texts' characters that are not in their longest common subsequence. */
    private static double difference(String first, String second) {
        int[][] common = new int[first.length() + 1][second.length() + 1];
        for (int i = 0; i < first.length(); i++) {
            for (int j = 0; j < second.length(); j++) {
                common[i + 1][j + 1] = first.charAt(i) == second.charAt(j)
                        ? common[i][j] + 1
                        : Math.max(common[i][j + 1], common[i + 1][j]);
            }
        }
        return 1 - 2.0 * common[first.length()][second.length()] / (first.length() + second.length());
    }
}
