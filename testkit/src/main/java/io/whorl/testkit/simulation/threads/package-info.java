/** Runs blocking code on virtual time, with real threads that take turns on the simulator's event queue. */
package io.whorl.testkit.simulation.threads;
