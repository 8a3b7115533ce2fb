package io.whorl.internal.platform;

import io.whorl.core.bugs.PlantedBugs;

/** A node or client. Code that is built on its public API, such as the mirror, finds the platform through this interface. */
public interface OnPlatform {
    /** Returns the platform on which this object runs. */
    Platform platform();

    /** Returns the bugs that the simulator has planted in this object. */
    default PlantedBugs bugs() {
        return PlantedBugs.NONE;
    }
}
