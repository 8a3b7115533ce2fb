/**
 * Feature flags on three instances. Each instance reads the flags from its own memory, and learns of a change without
 * polling.
 *
 * <p>Entry class: {@link io.whorl.examples.flags.Flags}, which uses {@code io.whorl.testkit} for an in-process cluster
 * whose time can be advanced. {@link io.whorl.examples.flags.FeatureFlags} is the class to copy into an application.
 */
package io.whorl.examples.flags;
