/**
 * Locks for ShedLock and Spring Integration. Entry classes: {@link io.whorl.spring.lock.WhorlLockAutoConfiguration} and
 * {@link io.whorl.spring.lock.WhorlLockRegistry}.
 */
package io.whorl.spring.lock;
