package io.whorl.internal.settings;

import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Properties;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** Picks a node's settings out of maps that also hold the application's own. */
public final class SettingsReader {
    private final Optional<String> home = FileNames.homes(System.getenv(), System.getProperty("user.home", ""))
            .findFirst();
    private final Consumer<String> warnings;

    public SettingsReader(Consumer<String> warnings) {
        this.warnings = warnings;
    }

    /** See {@link io.whorl.WhorlBuilder#settings}. */
    public NodeSettings read(Map<?, ?>... sources) {
        Map<NodeSetting, OptionValue> values = new EnumMap<>(NodeSetting.class);
        for (Map<?, ?> source : sources) {
            values.putAll(select(entries(Objects.requireNonNull(source, "settings"))));
        }
        // A template such as "$A,$B" leaves only commas if its variables are not set.
        Optional.ofNullable(values.get(NodeSetting.CONTACT_POINTS))
                .filter(value -> value.text().contains(",") && value.asList().length == 0)
                .ifPresent(value -> {
                    throw value.invalid("at least one HOST:PORT");
                });
        return new NodeSettings(values);
    }

    private static SortedMap<String, Object> entries(Map<?, ?> source) {
        SortedMap<String, Object> entries = new TreeMap<>();
        if (source instanceof Properties properties) {
            // The methods of Map do not see the defaults.
            properties.stringPropertyNames().forEach(name -> entries.put(name, properties.getProperty(name)));
        }
        // Properties.load leaves a byte order mark in the first name, as one character or as three.
        source.forEach((name, value) ->
                entries.put(String.valueOf(name).replaceFirst("^(\ufeff|\u00ef\u00bb\u00bf)", ""), value));
        return entries;
    }

    private Map<NodeSetting, OptionValue> select(SortedMap<String, Object> entries) {
        Map<NodeSetting, OptionValue> found = new EnumMap<>(NodeSetting.class);
        entries.forEach((name, text) -> {
            if (SettingNames.isForNode(name, String.valueOf(text))) {
                OptionValue value = new OptionValue(name, OptionText.ofLine(Objects.toString(text, "")), home);
                named(name).ifPresentOrElse(setting -> value.addTo(found, setting), () -> reportUnknown(name));
            }
        });
        // A server's file needs no prefix. Ignoring all of it would start a node that is alone and in memory.
        List<String> unprefixed = knownNames().filter(entries::containsKey).toList();
        if (found.isEmpty() && !unprefixed.isEmpty()) {
            warnings.accept("the settings " + unprefixed
                    + " are ignored; if they are meant for Whorl, add its prefix, as in whorl." + unprefixed.get(0));
        }
        return found;
    }

    /** An unknown variable is no error, because the environment is shared with other programs. */
    private void reportUnknown(String name) {
        String problem = name + " is not an option of Whorl's builder";
        String suggestion = SettingNames.suggestion(name, knownNames());
        if (!SettingNames.isVariable(name)) {
            throw new IllegalArgumentException(problem + "; " + suggestion);
        }
        warnings.accept(problem + ", and is ignored; " + suggestion);
    }

    private static Optional<NodeSetting> named(String name) {
        return Stream.of(NodeSetting.values())
                .filter(setting -> SettingNames.isAmong(name, setting.names()))
                .findFirst();
    }

    private static Stream<String> knownNames() {
        return Stream.of(NodeSetting.values()).flatMap(setting -> setting.names().stream());
    }
}
