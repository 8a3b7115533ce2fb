/**
 * The simulator's scenarios for modules on which {@code whorl-testkit} does not depend. The profile {@code simulate}
 * compiles only this package, so it must not use other test classes.
 */
package io.whorl.scenarios;
