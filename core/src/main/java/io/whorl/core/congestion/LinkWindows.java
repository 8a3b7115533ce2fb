package io.whorl.core.congestion;

import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Has one window for all transfers of a lane to the same receivers. A transfer of a few records ends before its own window has
 * measured the link, but many such transfers together do measure it. Confined to the lane.
 *
 * @param <K> identifies the receivers
 */
public final class LinkWindows<K> {
    /** So small that only timely responses make room for a record that would need a turn. */
    private static final int MIN_WINDOW_BYTES = 2 << 10;

    private final Map<K, TransferWindow> windows = new LinkedHashMap<>();

    public LinkWindows() {}

    /** Returns the window to these receivers, which is new if they have not been sent anything for a while. */
    public TransferWindow to(K receivers, long now) {
        windows.values().removeIf(window -> window.restartIfIdle(now));
        return windows.computeIfAbsent(receivers, key -> new TransferWindow(MIN_WINDOW_BYTES, new LargeRecordTurn()));
    }
}
