namespace Vivim.Protocol.Media;

/// <summary>Removes the comments of a GIF file, and its application extensions except for looping and colours.</summary>
internal static class GifMetadata
{
    private const int ScreenSize = 13;
    private const int ScreenFlagsAt = 10;
    private const int DescriptorSize = 10;
    private const byte Extension = 0x21;
    private const byte Image = 0x2C;
    private const byte Trailer = 0x3B;
    private const byte CommentLabel = 0xFE;
    private const byte ApplicationLabel = 0xFF;

    public static void Remove(FileEdits file)
    {
        long at = ScreenSize + GetPaletteSize(file.Read(ScreenFlagsAt, 1)[0]);
        while (file.Read(at, 1)[0] is var kind and not Trailer)
        {
            var start = at;
            at = SkipSubBlocks(file, kind switch
            {
                Extension => at + 2,
                // The size of the LZW codes follows the palette.
                Image => at + DescriptorSize + GetPaletteSize(file.Read(at, DescriptorSize)[^1]) + 1,
                _ => throw new InvalidDataException("a block is of no known kind"),
            });
            if (kind == Extension && IsMetadata(file.ReadAtMost(start + 1, 10))) file.Delete(start, at - start);
        }

        file.Delete(at + 1, file.Length - at - 1);
    }

    private static bool IsMetadata(ReadOnlySpan<byte> extension) => extension switch
    {
        [CommentLabel, ..] => true,
        [ApplicationLabel, _, .. var name] =>
            !name.StartsWith("NETSCAPE"u8) && !name.StartsWith("ANIMEXTS"u8) && !name.StartsWith("ICCRGBG1"u8),
        _ => false,
    };

    private static int GetPaletteSize(byte flags) => (flags & 0x80) == 0 ? 0 : 3 << ((flags & 7) + 1);

    private static long SkipSubBlocks(FileEdits file, long at)
    {
        while (file.Read(at++, 1)[0] is var size and > 0) at += size;
        return at;
    }
}
