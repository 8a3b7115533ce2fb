/** Runs the classes that applications call, on simulated nodes and clients, and lets scenarios judge what callers saw. */
package io.whorl.testkit.simulation.product;
