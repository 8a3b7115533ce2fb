/**
 * Keeps the locks of ShedLock in registers. Entry class: {@link io.whorl.shedlock.WhorlLockProvider}. Uses only Whorl's
 * public API.
 */
package io.whorl.shedlock;
