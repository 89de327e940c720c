package carousel.api.service;

/**
 * A period in which the event loop was due to run but did not ({@code stats.schedmiss.*}).
 *
 * @param epochMillis the time at which the miss was detected
 * @param delayMillis the length of the period
 */
public record SchedulingMiss(long epochMillis, float delayMillis) {}
