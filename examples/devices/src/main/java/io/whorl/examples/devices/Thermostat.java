package io.whorl.examples.devices;

import io.whorl.examples.devices.DeviceService.Command;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * A simulated device. It compares fencing tokens instead of trusting a sender's belief that it holds the lock, and it
 * recognizes a repeated command by its number.
 */
final class Thermostat {
    private final Map<Long, String> executed = new LinkedHashMap<>();
    private long highestToken;

    /**
     * Executes a command, unless it has been executed before.
     *
     * @throws IllegalStateException if the sender has lost the lock to an owner that has already sent a command
     */
    synchronized void receive(Command command, long token) {
        if (token < highestToken) {
            throw new IllegalStateException("fencing token " + token + " is stale; the highest is " + highestToken);
        }
        highestToken = token;
        executed.putIfAbsent(command.number(), command.action());
    }

    /** Returns the actions in the order of their execution. */
    synchronized List<String> executed() {
        return List.copyOf(executed.values());
    }
}
