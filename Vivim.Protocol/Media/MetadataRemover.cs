using System.Text.RegularExpressions;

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
    /// The file is unchanged, because it is no picture, video or sound. A document may still name its author.
    /// </summary>
    MayRemain,
}

/// <summary>A file as it is fit to publish.</summary>
/// <param name="Bytes">A seekable view that reads from the original stream, and needs no disposal.</param>
public sealed record CleanedFile(Stream Bytes, MetadataState State);

/// <summary>
/// Removes the metadata of pictures, videos and sounds (docs/spec/metadata.md). It keeps only the parts that are known
/// to be needed. It decodes nothing, so no quality is lost, and equal files stay equal.
/// libraries/typescript/src/media gives the same bytes, and Vivim.Tests/fixtures/media/vectors.json holds both to that.
/// </summary>
public static partial class MetadataRemover
{
    /// <summary>The bytes that decide a file's format. An SVG picture may begin with a long comment.</summary>
    private const int HeaderBytes = 64 << 10;

    /// <summary>No text has these control characters.</summary>
    [GeneratedRegex(@"[\x00-\x08\x0B\x0E-\x1A\x1C-\x1F]", RegexOptions.None, 1_000)]
    private static partial Regex BinaryByte { get; }

    /// <summary>GPX, RTF and PDF may be text, but hold more than their viewers show.</summary>
    [GeneratedRegex(@"^[\t-\r ]*(?:<[^3 ]|\{\\|%PDF-|%!PS)", RegexOptions.None, 1_000)]
    private static partial Regex Markup { get; }

    /// <summary>Reads a file's structure, and returns the file without its metadata, at position 0.</summary>
    /// <param name="file">Must be seekable, and stay open while the result is read.</param>
    /// <param name="name">The file's name, which counts only if the bytes are of no known format.</param>
    /// <exception cref="UncleanableFileException">It is a picture, video or sound that cannot be cleaned.</exception>
    public static CleanedFile Clean(Stream file, string? name = null)
    {
        var edits = new FileEdits(file);
        var isKnown = TryPlan(edits, name ?? "");
        file.Position = 0;
        if (!edits.IsEmpty) return new CleanedFile(edits.Apply(), MetadataState.Removed);
        return new CleanedFile(file, isKnown ? MetadataState.None : MetadataState.MayRemain);
    }

    /// <returns>Whether the planned changes leave no metadata.</returns>
    private static bool TryPlan(FileEdits file, string name)
    {
        var header = file.ReadText(0, HeaderBytes);
        var isBinary = BinaryByte.IsMatch(header);
        if (isBinary && MediaFormats.FindCleaner(file, header) is { } clean)
        {
            clean(file);
            return true;
        }

        var text = SvgMetadata.ToAscii(header);
        if (SvgMetadata.IsSvg(text))
        {
            SvgMetadata.RequireNone(file);
            return true;
        }

        if (isBinary) MediaFormats.RefuseOtherMedia(header, name);
        return !BinaryByte.IsMatch(text) && !Markup.IsMatch(text);
    }
}
