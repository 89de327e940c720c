package carousel.api.knet;

/**
 * The compression settings for outgoing messages.
 *
 * @param model the name of the compression model, for example {@code zlib}
 * @param thresholdBytes only longer messages are compressed; 0 selects the default of 100 (knet-wire 2.3)
 * @param level the compression level, whose meaning depends on the model
 */
public record CompressionSettings(String model, int thresholdBytes, int level) {}
