/** The example applications of docs/java.md. Each runs its own embedded node. */
package carousel.sample.java;
