/**
 * Requests for the suites that change a cluster while it serves them, and the check that no acknowledged write is lost.
 * Entry classes: {@link io.whorl.benchmarks.traffic.AuditedBucket} and
 * {@link io.whorl.benchmarks.traffic.PacedRequests}. Uses only Whorl's public API.
 */
package io.whorl.benchmarks.traffic;
