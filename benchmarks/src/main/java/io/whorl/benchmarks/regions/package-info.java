/** Measures local requests in a cluster whose zones are far apart. The entry class is {@code RegionsBenchmark}. */
package io.whorl.benchmarks.regions;
