/**
 * The parts of the YCSB suite that need neither YCSB nor another store: the workloads, the mapping of records and ordered
 * scans to a key-value store, and the report. The binding and the main class are in the module {@code peers}.
 *
 * <p>Entry classes: {@link io.whorl.benchmarks.ycsb.YcsbWorkload} and {@link io.whorl.benchmarks.ycsb.RecordStore}. May
 * import Whorl's public API, the package {@code process}, and the report package of the side-by-side suite.
 */
package io.whorl.benchmarks.ycsb;
