using MetadataExtractor;
using MetadataExtractor.Formats.Bmp;
using MetadataExtractor.Formats.Exif;
using MetadataExtractor.Formats.Gif;
using MetadataExtractor.Formats.Heif;
using MetadataExtractor.Formats.Jpeg;
using MetadataExtractor.Formats.Png;
using MetadataExtractor.Formats.QuickTime;
using MetadataExtractor.Formats.WebP;
using Vivim.Protocol.Content;
using Directory = MetadataExtractor.Directory;

namespace Vivim.Client;

/// <summary>Reads the size in which a picture or a video is shown, so that clients can leave room for it.</summary>
public static class PixelSize
{
    /// <summary>Exif's orientations from this one on turn the picture on its side.</summary>
    private const int FirstSidewaysOrientation = 5;

    /// <summary>Adds a file's size to its caption. A file whose header does not tell leaves the caption as it is.</summary>
    /// <param name="file">Must be seekable.</param>
    public static Caption AddTo(Caption caption, Stream file)
    {
        if (caption.MediaType.Split('/')[0] is not ("image" or "video")) return caption;
        var directories = ReadHeaders(file);
        if (directories.Select(ReadSize).FirstOrDefault(size => size is { Width: > 0, Height: > 0 }) is not { } found) return caption;

        // Browsers heed Exif's orientation only in these types. HEIF has a rotation of its own.
        var orientation = caption.MediaType is "image/jpeg" or "image/png"
            ? directories.OfType<ExifIfd0Directory>().Select(exif => Read(exif, ExifDirectoryBase.TagOrientation)).FirstOrDefault()
            : 0;
        return found.Degrees % 180 != 0 || orientation >= FirstSidewaysOrientation
            ? caption with { Width = (uint)found.Height, Height = (uint)found.Width }
            : caption with { Width = (uint)found.Width, Height = (uint)found.Height };
    }

    private static IReadOnlyList<Directory> ReadHeaders(Stream file)
    {
        try
        {
            file.Position = 0;
            return ImageMetadataReader.ReadMetadata(file);
        }
        // The library lets damaged files fail in many ways, and a size is only a help.
        catch (Exception e) when (e is not OutOfMemoryException)
        {
            return [];
        }
    }

    private static Stored? ReadSize(Directory header) => header switch
    {
        JpegDirectory => new(Read(header, JpegDirectory.TagImageWidth), Read(header, JpegDirectory.TagImageHeight)),
        PngDirectory => new(Read(header, PngDirectory.TagImageWidth), Read(header, PngDirectory.TagImageHeight)),
        GifHeaderDirectory => new(Read(header, GifHeaderDirectory.TagImageWidth), Read(header, GifHeaderDirectory.TagImageHeight)),
        WebPDirectory => new(Read(header, WebPDirectory.TagImageWidth), Read(header, WebPDirectory.TagImageHeight)),
        BmpHeaderDirectory =>
            new(Read(header, BmpHeaderDirectory.TagImageWidth), Math.Abs(Read(header, BmpHeaderDirectory.TagImageHeight))),
        HeicImagePropertiesDirectory => new(
            Read(header, HeicImagePropertiesDirectory.TagImageWidth),
            Read(header, HeicImagePropertiesDirectory.TagImageHeight),
            Read(header, HeicImagePropertiesDirectory.TagRotation)),
        QuickTimeTrackHeaderDirectory => new(
            Read(header, QuickTimeTrackHeaderDirectory.TagWidth),
            Read(header, QuickTimeTrackHeaderDirectory.TagHeight),
            Read(header, QuickTimeTrackHeaderDirectory.TagRotation)),
        _ => null,
    };

    private static int Read(Directory header, int tag) =>
        header.TryGetDouble(tag, out var value) && Math.Abs(value) < int.MaxValue ? (int)Math.Round(value) : 0;

    private sealed record Stored(int Width, int Height, int Degrees = 0);
}
