using System.Buffers;

namespace Vivim.Protocol.Content;

/// <summary>Tells a file's type from its first bytes, never from its name (WHATWG MIME Sniffing §7.1, with scriptable types).</summary>
public static class MediaType
{
    /// <summary>The bytes that decide the type (§5.2).</summary>
    public const int HeaderBytes = 1_445;

    /// <summary>The type of bytes that match no pattern.</summary>
    public const string Unknown = "application/octet-stream";

    /// <summary>The type of bytes that match no pattern and contain no control character.</summary>
    public const string PlainText = "text/plain";

    /// <summary>Matches any byte in a pattern. Every other character stands for the byte of its number.</summary>
    private const char Any = '…';

    private static readonly string[] HtmlTags =
    [
        "<!DOCTYPE HTML", "<HTML", "<HEAD", "<SCRIPT", "<IFRAME", "<H1", "<DIV", "<FONT", "<TABLE", "<A", "<STYLE", "<TITLE", "<B", "<BODY",
        "<BR", "<P", "<!--",
    ];

    /// <summary>The tables of §7.1, §6.1, §6.2 and §6.4, and then what phones and cameras also record.</summary>
    private static readonly (string Start, string Type)[] Patterns =
    [
        ("%PDF-", "application/pdf"), ("%!PS-Adobe-", "application/postscript"),
        ("\u00FE\u00FF……", PlainText), ("\u00FF\u00FE……", PlainText), ("\u00EF\u00BB\u00BF…", PlainText),
        ("\0\0\u0001\0", "image/x-icon"), ("\0\0\u0002\0", "image/x-icon"), ("BM", "image/bmp"),
        ("GIF87a", "image/gif"), ("GIF89a", "image/gif"), ("RIFF…………WEBPVP", "image/webp"),
        ("\u0089PNG\r\n\u001A\n", "image/png"), ("\u00FF\u00D8\u00FF", "image/jpeg"),
        ("FORM…………AIFF", "audio/aiff"), ("ID3", "audio/mpeg"), ("OggS\0", "application/ogg"), ("MThd\0\0\0\u0006", "audio/midi"),
        ("RIFF…………AVI ", "video/avi"), ("RIFF…………WAVE", "audio/wave"),
        ("\u001F\u008B\b", "application/x-gzip"), ("PK\u0003\u0004", "application/zip"), ("Rar!\u001A\a\0", "application/x-rar-compressed"),
        ("II*\0", "image/tiff"), ("MM\0*", "image/tiff"), ("fLaC\0", "audio/flac"), ("fLaC\u0080", "audio/flac"),
        ("#!AMR", "audio/amr"), ("\u00FF\u00F1", "audio/aac"), ("\u00FF\u00F9", "audio/aac"),
    ];

    private static readonly SearchValues<byte> BinaryBytes =
        SearchValues.Create([.. Enumerable.Range(0, ' ').Except(['\t', '\n', '\f', '\r', '\e']).Select(control => (byte)control)]);

    private static readonly Dictionary<string, string> ExtensionsByType = new()
    {
        ["application/ogg"] = ".ogg",
        ["application/pdf"] = ".pdf",
        ["application/x-gzip"] = ".gz",
        ["application/x-rar-compressed"] = ".rar",
        ["application/zip"] = ".zip",
        ["audio/aac"] = ".aac",
        ["audio/aiff"] = ".aiff",
        ["audio/amr"] = ".amr",
        ["audio/flac"] = ".flac",
        ["audio/mp4"] = ".m4a",
        ["audio/mpeg"] = ".mp3",
        ["audio/wave"] = ".wav",
        ["image/avif"] = ".avif",
        ["image/bmp"] = ".bmp",
        ["image/gif"] = ".gif",
        ["image/heic"] = ".heic",
        ["image/heif"] = ".heif",
        ["image/jpeg"] = ".jpg",
        ["image/png"] = ".png",
        ["image/tiff"] = ".tiff",
        ["image/webp"] = ".webp",
        ["text/plain"] = ".txt",
        ["video/3gpp"] = ".3gp",
        ["video/avi"] = ".avi",
        ["video/mp4"] = ".mp4",
        ["video/quicktime"] = ".mov",
        ["video/webm"] = ".webm",
        ["video/x-matroska"] = ".mkv",
    };

    /// <summary>The extension for a type, with its dot. Null if it is unknown, or that of a program or a page.</summary>
    public static string? FindExtension(string type) => ExtensionsByType.GetValueOrDefault(type);

    /// <summary>The type of a file that begins with these bytes.</summary>
    public static string Of(ReadOnlySpan<byte> start)
    {
        var header = start[..Math.Min(start.Length, HeaderBytes)];
        var text = header.TrimStart("\t\n\f\r "u8);
        if (IsHtml(text)) return "text/html";
        if (text.StartsWith("<?xml"u8)) return "text/xml";
        foreach (var (pattern, type) in Patterns)
        {
            if (Matches(header, pattern)) return type;
        }

        if (IsoBrands.FindType(header) is { } isoType) return isoType;
        return HasDocType(header, "webm"u8) ? "video/webm"
            : HasDocType(header, "matroska"u8) ? "video/x-matroska"
            : IsMp3(header) ? "audio/mpeg"
            : header.ContainsAny(BinaryBytes) ? Unknown
            : PlainText;
    }

    /// <summary>Whether a browser shows this type without running anything in it.</summary>
    public static bool IsInert(string type) =>
        type.Split('/')[0] is "image" or "audio" or "video" || type is PlainText or "application/ogg";

    private static bool Matches(ReadOnlySpan<byte> header, string pattern)
    {
        if (header.Length < pattern.Length) return false;
        for (var i = 0; i < pattern.Length; i++)
        {
            if (pattern[i] != Any && pattern[i] != header[i]) return false;
        }

        return true;
    }

    private static bool IsHtml(ReadOnlySpan<byte> text)
    {
        foreach (var tag in HtmlTags)
        {
            var isEnded = text.Length > tag.Length && text[tag.Length] is (byte)' ' or (byte)'>';
            if (isEnded && System.Text.Ascii.EqualsIgnoreCase(text[..tag.Length], tag)) return true;
        }

        return false;
    }

    /// <summary>§6.2.2: an EBML header with this DocType.</summary>
    private static bool HasDocType(ReadOnlySpan<byte> header, ReadOnlySpan<byte> name)
    {
        const int searchedBytes = 38;
        if (header is not [0x1A, 0x45, 0xDF, 0xA3, ..]) return false;
        var docType = header[..Math.Min(header.Length, searchedBytes + 1)].IndexOf((ReadOnlySpan<byte>)[0x42, 0x82]);
        if (docType < 0 || header[(docType + 2)..] is not [var first, ..] sized) return false;
        var sizeBytes = Math.Min(byte.LeadingZeroCount(first) + 1, sized.Length);
        return sized[sizeBytes..].TrimStart((byte)0).StartsWith(name);
    }

    /// <summary>§6.2.3: two frames of MPEG audio layer 3 in a row.</summary>
    private static bool IsMp3(ReadOnlySpan<byte> header) =>
        Mp3FrameBytes(header) is { } size && size < header.Length && Mp3FrameBytes(header[size..]) is not null;

    /// <summary>The length of the MP3 frame that begins with these bytes, or null if none does.</summary>
    internal static int? Mp3FrameBytes(ReadOnlySpan<byte> frame)
    {
        if (frame is not [0xFF, var kind, var rates, _, ..] || (kind & 0xE6) != 0xE2) return null;
        var (version, bitRate, sampleRate, padding) = (kind >> 3 & 3, rates >> 4, rates >> 2 & 3, rates >> 1 & 1);
        if (version == 1 || bitRate is 0 or 15 || sampleRate == 3) return null;
        int[] kilobits = version == 3
            ? [32, 40, 48, 56, 64, 80, 96, 112, 128, 160, 192, 224, 256, 320]
            : [8, 16, 24, 32, 40, 48, 56, 64, 80, 96, 112, 128, 144, 160];
        int[] hertz = [44_100, 48_000, 32_000];
        // MPEG-2 halves both the samples of a frame and their rate. MPEG-2.5 halves the rate once more.
        return (kilobits[bitRate - 1] * (version == 0 ? 288_000 : 144_000) / hertz[sampleRate]) + padding;
    }
}
