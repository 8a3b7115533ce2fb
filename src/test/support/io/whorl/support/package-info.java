/** What the tests of all modules share. The root POM compiles this package into the test classes of each module. */
package io.whorl.support;
