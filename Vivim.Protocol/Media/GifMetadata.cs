namespace Vivim.Protocol.Media;

/// <summary>Removes the extensions of a GIF file, except those for timing, looping and colours.</summary>
internal static class GifMetadata
{
    private const int ScreenSize = 13;
    private const int ScreenFlagsAt = 10;
    private const int DescriptorSize = 10;
    private const byte Extension = 0x21;
    private const byte Image = 0x2C;
    private const byte Trailer = 0x3B;
    private const byte ControlLabel = 0xF9;
    private const byte ApplicationLabel = 0xFF;

    public static void Remove(FileEdits file)
    {
        long at = ScreenSize + GetPaletteSize(file.ReadByte(ScreenFlagsAt));
        // Some programs leave the trailer out.
        while (at != file.Length && file.ReadByte(at) is var kind and not Trailer)
        {
            FileEdits.RequireIntact(kind is Extension or Image);
            var start = at;
            // The size of an image's LZW codes follows its palette.
            at += kind == Extension ? 2 : DescriptorSize + GetPaletteSize(file.Read(at, DescriptorSize)[^1]) + 1;
            at = SkipSubBlocks(file, at);
            if (kind == Extension && !IsNeeded(file.ReadAtMost(start + 1, 10))) file.Delete(start, at);
        }

        if (at < file.Length) file.Delete(at + 1, file.Length);
    }

    private static bool IsNeeded(ReadOnlySpan<byte> extension) => extension switch
    {
        [ControlLabel, ..] => true,
        [ApplicationLabel, _, .. var name] =>
            name.StartsWith("NETSCAPE"u8) || name.StartsWith("ANIMEXTS"u8) || name.StartsWith("ICCRGBG1"u8),
        _ => false,
    };

    private static int GetPaletteSize(byte flags) => (flags & 0x80) == 0 ? 0 : 3 << ((flags & 7) + 1);

    private static long SkipSubBlocks(FileEdits file, long at)
    {
        while (file.ReadByte(at++) is var size and > 0) at += size;
        return at;
    }
}
