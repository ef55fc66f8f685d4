namespace Vivim.Protocol.Media;

/// <summary>Reads, in order, the big-endian numbers that follow a box's version and flags.</summary>
internal sealed class IsoFields(IsoBox box)
{
    private readonly long flags = box.ReadNumber(1, 3);
    private long offset = IsoBox.VersionSize;

    public bool HasFlag(int flag) => (flags & flag) != 0;

    public long Read(int size)
    {
        offset += size;
        return box.ReadNumber(offset - size, size);
    }

    /// <summary>Reads a field that is present only if the box has a flag.</summary>
    public long? ReadIf(int flag, int size) => HasFlag(flag) ? Read(size) : null;
}
