using System.Buffers.Binary;

namespace Vivim.Protocol.Media;

/// <summary>
/// Removes the comments and application segments of a JPEG file (ITU T.81, annex B), except those that decide its colours.
/// It also removes what follows the picture: phones append previews and videos there, each with its own position.
/// </summary>
internal static class JpegMetadata
{
    private const byte MarkerStart = 0xFF;
    private const byte EndOfImage = 0xD9;
    private const byte App0 = 0xE0;
    private const byte App1 = 0xE1;
    private const byte App2 = 0xE2;
    private const byte App14 = 0xEE;
    private const byte App15 = 0xEF;
    private const byte Comment = 0xFE;
    private const int SearchBytes = 256;

    public static void Remove(FileEdits file)
    {
        for (var at = FindMarker(file, 0); at < file.Length; at = FindMarker(file, at))
        {
            var marker = file.Read(at, 2)[1];
            if (marker == EndOfImage)
            {
                file.Delete(at + 2, file.Length - at - 2);
                return;
            }

            var length = BinaryPrimitives.ReadUInt16BigEndian(file.Read(at + 2, 2));
            if (length < 2) throw new InvalidDataException("a segment is shorter than its header");
            if (marker is (>= App0 and <= App15) or Comment) CleanSegment(file, at, marker, file.Read(at + 4, length - 2));
            at += 2 + length;
        }
    }

    private static void CleanSegment(FileEdits file, long at, byte marker, ReadOnlySpan<byte> body)
    {
        var isNeeded = marker switch
        {
            App0 => body.StartsWith("JFIF\0"u8),
            App2 => body.StartsWith("ICC_PROFILE\0"u8),
            App14 => body.StartsWith("Adobe"u8),
            _ => false,
        };
        if (isNeeded) return;

        var kept = marker == App1 && body.StartsWith(Exif.Prefix) ? Exif.KeepOrientation(body) : null;
        byte[] segment = kept is null
            ? []
            : [MarkerStart, App1, 0, (byte)(2 + Exif.Prefix.Length + kept.Length), .. Exif.Prefix, .. kept];
        file.Replace(at, 4 + body.Length, segment);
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
