using System.Text.RegularExpressions;

namespace Vivim.Protocol.Media;

/// <summary>
/// Tells pictures, videos and sounds from other files. It knows more formats than <see cref="Content.MediaType"/>, which
/// follows browsers. A header has one character for each of a file's first bytes.
/// </summary>
internal static class MediaFormats
{
    private static readonly (Regex Start, Action<FileEdits> Clean)[] Cleanable =
    [
        (Begin(@"\xFF\xD8\xFF"), JpegMetadata.Remove),
        (Begin(@"\x89PNG\r\n\x1A\n"), PngMetadata.Remove),
        (Begin("GIF8[79]a"), GifMetadata.Remove),
        (Begin("RIFF....WEBP"), RiffMetadata.RemoveFromWebP),
        (Begin("RIFF....WAVE"), RiffMetadata.RemoveFromWave),
        (Begin(@"....(?:ftyp|moov|mdat)|\x00...(?:wide|free|skip|pnot)"), IsoMetadata.Remove),
        (Begin(@"\x1A\x45\xDF\xA3"), MatroskaMetadata.Remove),
        (Begin(@"OggS\x00"), OggMetadata.Remove),
        (Begin(@"ID3[\x02-\x04]|fLaC"), SoundMetadata.Remove),
    ];

    private static readonly (Regex Start, string Kind)[] Uncleanable =
    [
        (Begin(@"II[*+U]\x00|MM\x00[*+]|IIR[OS]|MMOR|II\x1A\x00|FUJIFILM|\x00MRM|FOVb"), "a TIFF or RAW picture"),
        (Begin(@"BM.{12}[\x0C-\x7C]\x00{3}|\x00\x00[\x01\x02]\x00[^\x00]\x00.{3}\x00|icns"), "a bitmap or an icon"),
        (Begin(@"\x00\x00\x00\x0C(?:jP  |JXL )|\xFF\x4F\xFF\x51|II\xBC"), "a JPEG 2000, XL or XR picture"),
        (Begin(@"8BPS|gimp xcf|v/1\x01|#\?RADIANCE|BPG\xFB|.[MJ]NG\r\n|P[4-7][\n ]|.{128}DICM"), "a rare kind of picture"),
        (Begin(@"SDPX|XPDS|SIMPLE  =|FLIF|id=ImageMagick|Paint Shop|\x89LFP|\x0A\x05\x01\x08"), "a rare kind of picture"),
        (Begin("RIFF....AVI "), "an AVI video"),
        (Begin(@"(?:.{4})?G(?:.{187}G){4}|.{4}G(?:.{191}G){4}|\x00\x00\x01[\xB3\xBA]"), "an MPEG or AVCHD video"),
        (Begin(@"\x30\x26\xB2\x75|\xB7\xD8\x00\x20"), "a Windows Media file"),
        (Begin(@"FLV\x01|\.RMF|\x06\x0E\x2B\x34|\x1F\x07\x00[\x3F\xBF]|DKIF|....RED[12]"), "a rare kind of video"),
        (Begin(@"\x00\x00\x00\x01(?:[\x27\x67][BMXdnz]|\x09.\x00\x00|[\x40\x46]\x01)"), "a bare video stream"),
        (Begin("FORM....AIF[FC]|caff|#!AMR|MThd"), "an AIFF, CAF, AMR or MIDI sound"),
        (Begin(@"(?:RF64|BW64|RIFX)....WAVE|riff\x2E\x91|\.snd|\.ra\xFD|[\x02\x03]ds[s2]"), "a rare kind of sound"),
        (Begin("MAC |wvpk|TTA1|MPCK|DSD |FRM8"), "a rare kind of sound"),
    ];

    /// <summary>Some formats have no signature, and a damaged file may have lost its own.</summary>
    private static readonly HashSet<string> Extensions = new(
        ("3gp aac ac3 aif aiff amr arw avi avif bmp cr2 cr3 dng dts dv flac gif heic heif jpeg jpg jxl m2ts m4a m4v mka "
            + "mkv mov mp2 mp3 mp4 mpeg mpg mts nef oga ogg ogv opus png raw svg svgz tga tif tiff wav webm webp wma wmv")
        .Split(' '),
        StringComparer.OrdinalIgnoreCase);

    /// <summary>Returns what plans the changes for a binary file, or null if its format has no cleaner.</summary>
    public static Action<FileEdits>? FindCleaner(FileEdits file, string header) =>
        Array.Find(Cleanable, format => format.Start.IsMatch(header)).Clean
        ?? (SoundMetadata.BeginsFrames(file, 0) ? SoundMetadata.Remove : null);

    /// <summary>Throws if a binary file without a cleaner is a picture, a video or a sound.</summary>
    public static void RefuseOtherMedia(string header, string name)
    {
        if (Array.Find(Uncleanable, format => format.Start.IsMatch(header)).Kind is { } kind)
        {
            throw new UncleanableFileException($"it is {kind}");
        }

        if (Extensions.Contains(Path.GetExtension(name).TrimStart('.')))
        {
            throw new UncleanableFileException("it is damaged, or of a format that is not supported");
        }
    }

    private static Regex Begin(string pattern) => new($"^(?:{pattern})", RegexOptions.Singleline, TimeSpan.FromSeconds(5));
}
