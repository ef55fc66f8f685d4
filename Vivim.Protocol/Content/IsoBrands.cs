using System.Buffers.Binary;

namespace Vivim.Protocol.Content;

/// <summary>Tells the type of an ISO base media file, as phones record them, by the brands in its first box.</summary>
internal static class IsoBrands
{
    private const int MajorBrandAt = 8;
    private const int MinorVersionAt = 12;
    private const int BrandSize = 4;

    /// <summary>
    /// The starts of brands. A file also lists the general brands that it meets, so the specific ones come first.
    /// </summary>
    private static readonly (string Start, string Type)[] Brands =
    [
        ("avif", "image/avif"), ("avis", "image/avif"), ("hei", "image/heic"), ("hev", "image/heic"),
        ("mif1", "image/heif"), ("msf1", "image/heif"), ("crx ", "image/x-canon-cr3"),
        ("qt  ", "video/quicktime"), ("M4V", "video/mp4"), ("M4A ", "audio/mp4"), ("M4B ", "audio/mp4"),
        ("mp4", "video/mp4"), ("3g", "video/3gpp"), ("iso", "video/mp4"), ("avc1", "video/mp4"),
    ];

    /// <summary>Returns null if the file is of another kind, or has no known brand.</summary>
    public static string? FindType(ReadOnlySpan<byte> header)
    {
        if (header.Length < MinorVersionAt) return null;
        // Older QuickTime files have no brands. A size below 16 MiB tells their first box from a text.
        if (header[0] == 0 && (header[4..].StartsWith("moov"u8) || header[4..].StartsWith("wide"u8)))
        {
            return "video/quicktime";
        }

        if (!header[4..].StartsWith("ftyp"u8)) return null;
        var size = BinaryPrimitives.ReadUInt32BigEndian(header);
        if (size > header.Length || size % BrandSize != 0) return null;
        foreach (var (start, type) in Brands)
        {
            for (var at = MajorBrandAt; at < size; at += BrandSize)
            {
                if (at != MinorVersionAt && System.Text.Ascii.Equals(header.Slice(at, start.Length), start)) return type;
            }
        }

        return null;
    }
}
