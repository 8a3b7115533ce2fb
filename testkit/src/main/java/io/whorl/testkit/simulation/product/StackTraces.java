package io.whorl.testkit.simulation.product;

import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Summarizes throwables for the report of a violation. The result of the run has the whole throwable. */
final class StackTraces {
    private static final int MAX_MESSAGE_CHARS = 800;
    private static final int MAX_FRAMES = 12;
    private static final int MAX_CAUSES = 3;

    /** The prefixes of the frames that call the code of a scenario or an application. They are the same in every run. */
    private static final List<String> CALLING_FRAMES = List.of(
            "io.whorl.testkit.simulation.ApplicationScenario.",
            Caller.class.getName() + ".repeat",
            Callers.class.getName() + ".run",
            World.class.getName() + ".lambda$run",
            World.class.getName() + ".lambda$spawn");

    private StackTraces() {}

    /** Returns the throwable and its first causes, each with its message and the top of its stack. */
    static String describe(Throwable thrown) {
        return Stream.iterate(thrown, Objects::nonNull, Throwable::getCause)
                .limit(1 + MAX_CAUSES)
                .map(link -> abbreviate(link.toString()) + describeStack(link))
                .collect(Collectors.joining("\nCaused by: "));
    }

    /** Keeps both ends, because the message of an assertion often names the difference after the compared values. */
    private static String abbreviate(String message) {
        int half = MAX_MESSAGE_CHARS / 2;
        return message.length() <= MAX_MESSAGE_CHARS
                ? message.stripTrailing()
                : message.substring(0, half) + " ... "
                        + message.substring(message.length() - half).stripTrailing();
    }

    private static String describeStack(Throwable thrown) {
        List<StackTraceElement> frames = Arrays.stream(thrown.getStackTrace())
                .takeWhile(frame -> !isCallingFrame(frame))
                .toList();
        String top = frames.stream()
                .limit(MAX_FRAMES)
                .map(frame -> "\n\tat " + frame)
                .collect(Collectors.joining());
        return frames.size() <= MAX_FRAMES ? top : top + "\n\t... " + (frames.size() - MAX_FRAMES) + " more";
    }

    private static boolean isCallingFrame(StackTraceElement frame) {
        return CALLING_FRAMES.stream().anyMatch((frame.getClassName() + "." + frame.getMethodName())::startsWith);
    }
}
