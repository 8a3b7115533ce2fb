package io.whorl.core.config;

import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The values of {@linkplain ConfigOption options}. Immutable. An option that is not set has its default. */
public final class Config {
    /** The configuration in which no option is set. */
    public static final Config DEFAULTS = new Config(new LinkedHashMap<>());

    private final Map<ConfigOption<?>, Object> values;

    private Config(Map<ConfigOption<?>, Object> values) {
        this.values = values;
    }

    /**
     * Returns a copy in which the option has the given value.
     *
     * @throws IllegalArgumentException if the value violates a constraint of the option
     */
    public <T> Config with(ConfigOption<T> option, T value) {
        option.check(value);
        Map<ConfigOption<?>, Object> copy = new LinkedHashMap<>(values);
        copy.put(option, value);
        return new Config(copy);
    }

    /** Like {@link #with}, for a duration in nanoseconds. */
    public Config withNanos(ConfigOption<Duration> option, long nanos) {
        return with(option, Duration.ofNanos(nanos));
    }

    /** Like {@link #with}, but returns this configuration if the value is empty. */
    public <T> Config withIfPresent(ConfigOption<T> option, Optional<T> value) {
        return value.map(present -> with(option, present)).orElse(this);
    }

    /** Returns a copy in which the option is not set. */
    public Config without(ConfigOption<?> option) {
        Map<ConfigOption<?>, Object> copy = new LinkedHashMap<>(values);
        copy.remove(option);
        return new Config(copy);
    }

    /**
     * Returns the option's value, or its default.
     *
     * @throws IllegalStateException if the option is not set and has no default
     */
    public <T> T get(ConfigOption<T> option) {
        return find(option).orElseThrow(() -> new IllegalStateException("option " + option + " is not set"));
    }

    /** Like {@link #get}, for a duration in nanoseconds. */
    public long nanos(ConfigOption<Duration> option) {
        return get(option).toNanos();
    }

    /** Returns the option's value, or its default, or empty if it has neither. */
    @SuppressWarnings("unchecked") // with() stores a value only under an option of its type
    public <T> Optional<T> find(ConfigOption<T> option) {
        return Optional.ofNullable((T) values.getOrDefault(option, option.defaultValue()));
    }

    /** Returns the options that are set. */
    public List<ConfigOption<?>> explicitOptions() {
        return List.copyOf(values.keySet());
    }
}
