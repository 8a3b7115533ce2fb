package io.whorl.core.store;

import io.whorl.core.bugs.PlantedBug;
import io.whorl.core.bugs.PlantedBugs;

/** The bugs that are planted in the reads of a lane. A lock-free read would bypass them. */
final class PlantedLaneReads {
    private PlantedLaneReads() {}

    static boolean isAnyEnabled(PlantedBugs bugs) {
        return bugs.has(PlantedBug.NO_FILL)
                || bugs.has(PlantedBug.FILL_OF_ANOTHER_INSTANT)
                || bugs.has(PlantedBug.TRUSTED_ABSENCE);
    }
}
