/** The scenarios that the simulator runs on the handles, locks, streams, views and clients. */
package io.whorl.testkit.simulation.product.scenarios;
