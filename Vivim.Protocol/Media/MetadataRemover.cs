using Vivim.Protocol.Content;

namespace Vivim.Protocol.Media;

/// <summary>What became of a file's metadata, such as where and when it was taken, and with which camera.</summary>
public enum MetadataState
{
    /// <summary>The file is unchanged, and nobody has looked for metadata.</summary>
    Kept,

    /// <summary>The file is unchanged, because it has none.</summary>
    None,

    /// <summary>The metadata is removed, except for the orientation and the colour profile.</summary>
    Removed,

    /// <summary>
    /// The format is unknown or damaged, or has parts that cannot be cleaned.
    /// The file may reveal a place or an author.
    /// </summary>
    MayRemain,
}

/// <summary>A file as it is fit to publish.</summary>
/// <param name="Bytes">A seekable view that reads from the original stream, and needs no disposal.</param>
public sealed record CleanedFile(Stream Bytes, MetadataState State);

/// <summary>
/// Removes metadata from JPEG, PNG, WebP, GIF, HEIC, AVIF, MP4, MOV and M4A files (docs/spec/social.md#metadata).
/// It never decodes a picture, so no quality is lost, and equal files stay equal.
/// </summary>
public static class MetadataRemover
{
    /// <summary>Reads a file's structure, and returns the file without its metadata.</summary>
    /// <param name="file">Must be seekable, and stay open while the result is read.</param>
    public static CleanedFile Clean(Stream file)
    {
        var edits = new FileEdits(file);
        try
        {
            if (!TryPlan(edits)) edits.IsIncomplete = true;
        }
        catch (InvalidDataException)
        {
            // What was found before the damage is still removed.
            edits.IsIncomplete = true;
        }

        var state = edits.IsIncomplete ? MetadataState.MayRemain
            : edits.IsEmpty ? MetadataState.None
            : MetadataState.Removed;
        return new CleanedFile(edits.IsEmpty ? file : edits.Apply(), state);
    }

    private static bool TryPlan(FileEdits file)
    {
        var header = file.ReadAtMost(0, MediaType.HeaderBytes);
        var type = MediaType.Of(header);
        Action<FileEdits>? plan = type switch
        {
            "image/jpeg" => JpegMetadata.Remove,
            "image/png" => PngMetadata.Remove,
            "image/webp" => WebPMetadata.Remove,
            "image/gif" => GifMetadata.Remove,
            "image/heic" or "image/heif" or "image/avif" => IsoMetadata.Remove,
            "video/mp4" or "video/quicktime" or "video/3gpp" or "audio/mp4" => IsoMetadata.Remove,
            _ => null,
        };
        plan?.Invoke(file);
        return plan is not null || (type == MediaType.PlainText && !IsMarkup(header));
    }

    /// <summary>SVG, GPX and RTF are text, but hold more than their viewers show.</summary>
    private static bool IsMarkup(ReadOnlySpan<byte> header)
    {
        // Not strict, because the header may end within a character.
        using var text = new StreamReader(new MemoryStream(header.ToArray()));
        return text.ReadToEnd().AsSpan().TrimStart() is ['<', not ('3' or ' '), ..] or ['{', '\\', ..];
    }
}
