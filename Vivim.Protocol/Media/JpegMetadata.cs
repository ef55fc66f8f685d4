namespace Vivim.Protocol.Media;

/// <summary>
/// Keeps the segments of a JPEG file that code the picture or decide its colours and orientation (ITU T.81, annex B).
/// It also removes what follows the picture: phones append previews and videos there, each with its own position.
/// </summary>
internal static class JpegMetadata
{
    private const byte MarkerStart = 0xFF;
    private const byte EndOfImage = 0xD9;
    private const byte StartOfScan = 0xDA;
    private const byte App0 = 0xE0;
    private const byte App1 = 0xE1;
    private const byte App2 = 0xE2;
    private const byte App14 = 0xEE;

    /// <summary>A JFIF segment goes on with the width, the height and the pixels of a thumbnail.</summary>
    private const int JfifSize = 12;

    private const int AdobeSize = 12;
    private const int SearchBytes = 1_024;

    public static void Remove(FileEdits file)
    {
        var hasScan = false;
        var end = 2L;
        var at = FindMarker(file, end);
        while (at < file.Length && file.ReadByte(at + 1) is var marker and not EndOfImage)
        {
            file.Delete(end, at);
            end = at + 2 + file.ReadNumber(at + 2, 2);
            var body = file.Read(at + 4, end - at - 4);
            // These markers are those of frames, tables and scans.
            if (marker is not (>= 0xC0 and <= 0xDF)) file.Replace(at, end, Reduce(marker, body));
            at = FindMarker(file, end);
            if (marker != StartOfScan) continue;

            // The coded picture follows, and is the only thing that belongs between two segments.
            end = at;
            hasScan = true;
        }

        FileEdits.RequireIntact(hasScan);
        file.Delete(end, at);
        if (at < file.Length) file.Delete(at + 2, file.Length);
    }

    /// <summary>Returns the segment that replaces one with this body, or nothing.</summary>
    private static byte[] Reduce(byte marker, ReadOnlySpan<byte> body)
    {
        byte[] kept = marker switch
        {
            App0 when body.StartsWith("JFIF\0"u8) && body.Length >= JfifSize => [.. body[..JfifSize], 0, 0],
            App1 when body.StartsWith(Exif.Prefix) && Exif.KeepOrientation(body) is { } exif => [.. Exif.Prefix, .. exif],
            App2 when body.StartsWith("ICC_PROFILE\0"u8) => [.. body],
            App14 when body.StartsWith("Adobe"u8) && body.Length >= AdobeSize => [.. body[..AdobeSize]],
            _ => [],
        };
        var length = kept.Length + 2;
        return kept.Length == 0 ? [] : [MarkerStart, marker, (byte)(length >> 8), (byte)length, .. kept];
    }

    /// <summary>
    /// Skips coded picture data, fill bytes, and the markers that have no segment. Returns the length at the end.
    /// </summary>
    private static long FindMarker(FileEdits file, long at)
    {
        while (file.ReadAtMost(at, SearchBytes) is { Length: > 1 } bytes)
        {
            var found = bytes[..^1].IndexOf(MarkerStart);
            if (found >= 0 && bytes[found + 1] is not (0 or 1 or (>= 0xD0 and <= 0xD8) or MarkerStart)) return at + found;
            at += found >= 0 ? found + 1 : bytes.Length - 1;
        }

        return file.Length;
    }
}
