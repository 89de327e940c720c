package carousel.service.sam.internal.disk;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;

/**
 * What the first 4 KiB of a device show about its ext4 or XFS file system.
 *
 * @param sizeBytes the size of the file system, or 0 if it is of another type
 * @param isDamaged whether it is marked as needing a repair
 */
public record Superblock(long sizeBytes, boolean isDamaged) {
    private static final int BLOCK_BYTES = 4096;
    private static final Superblock OTHER = new Superblock(0, false);

    // The offsets in the device, and the values, of struct ext4_super_block
    private static final int EXT4_BLOCKS_LOW = 0x404;
    private static final int EXT4_BLOCK_SIZE_SHIFT = 0x418;
    private static final int EXT4_MAGIC = 0x438;
    private static final int EXT4_STATE = 0x43a;
    private static final int EXT4_FEATURES = 0x460;
    private static final int EXT4_BLOCKS_HIGH = 0x550;
    private static final short EXT4_MAGIC_VALUE = (short) 0xef53;
    private static final int EXT4_STATE_ERRORS = 2;
    private static final int EXT4_FEATURE_64_BIT = 0x80;
    private static final int EXT4_MAX_BLOCK_SIZE_SHIFT = 6;

    // The same for struct xfs_dsb
    private static final int XFS_BLOCK_BYTES = 4;
    private static final int XFS_BLOCKS = 8;
    private static final int XFS_FEATURES = 216;
    private static final int XFS_MAGIC_VALUE = 0x58465342;
    private static final int XFS_FEATURE_NEEDS_REPAIR = 0x10;

    public static Superblock parse(byte[] firstBlock) {
        if (firstBlock.length < BLOCK_BYTES) {
            return OTHER;
        }
        ByteBuffer block = ByteBuffer.wrap(firstBlock);
        if (block.getInt(0) == XFS_MAGIC_VALUE) {
            return new Superblock(
                    block.getLong(XFS_BLOCKS) * block.getInt(XFS_BLOCK_BYTES),
                    (block.getInt(XFS_FEATURES) & XFS_FEATURE_NEEDS_REPAIR) != 0);
        }
        block.order(ByteOrder.LITTLE_ENDIAN);
        int shift = block.getInt(EXT4_BLOCK_SIZE_SHIFT);
        if (block.getShort(EXT4_MAGIC) != EXT4_MAGIC_VALUE || shift < 0 || shift > EXT4_MAX_BLOCK_SIZE_SHIFT) {
            return OTHER;
        }
        long high = (block.getInt(EXT4_FEATURES) & EXT4_FEATURE_64_BIT) == 0 ? 0 : block.getInt(EXT4_BLOCKS_HIGH);
        long blocks = high << Integer.SIZE | Integer.toUnsignedLong(block.getInt(EXT4_BLOCKS_LOW));
        return new Superblock(blocks * (1024L << shift), (block.getShort(EXT4_STATE) & EXT4_STATE_ERRORS) != 0);
    }
}
