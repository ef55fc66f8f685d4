using Vivim.Cli.Output;
using Vivim.Protocol;
using Vivim.Protocol.Decisions;
using V1 = Vivim.Protocol.V1;

namespace Vivim.Cli.Commands.Overseeing.Auditing;

/// <summary>The files that <c>vivim audit export</c> writes.</summary>
internal static class SegmentFile
{
    private const string Suffix = ".segment.gz";

    /// <summary>Names a segment's file. It has the hash, because a restore can reuse the numbers.</summary>
    public static string GetName(V1.LogSegmentInfo segment, Hash256 hash) =>
        $"{segment.FirstSequence:D12}-{segment.LastSequence:D12}-{$"{hash}"[..8]}{Suffix}";

    /// <summary>Lists the named files, and the segments in the named folders.</summary>
    /// <exception cref="CommandFailedException">A folder has none.</exception>
    public static List<string> List(IEnumerable<FileSystemInfo> paths) => [.. paths.SelectMany(Expand).Distinct()];

    /// <exception cref="InvalidDataException">The file is no segment, or damaged.</exception>
    /// <exception cref="IOException">It cannot be read.</exception>
    public static V1.LogSegment Read(string path)
    {
        var file = RegularFile.Read(path, LogSegmentCodec.MaxBytes);
        try
        {
            return LogSegmentCodec.Decode(file);
        }
        catch (InvalidDataException e)
        {
            throw new InvalidDataException($"{path} cannot be read: {e.Message}", e);
        }
    }

    private static IEnumerable<string> Expand(FileSystemInfo path)
    {
        if (!Directory.Exists(path.FullName)) return [path.FullName];
        return FolderEntries.List(path.FullName, $"*{Suffix}").ToList() is [_, ..] files
            ? files.Order(StringComparer.Ordinal)
            : throw new CommandFailedException("NO_SEGMENTS", $"the folder {path} has no files that end in {Suffix}");
    }
}
