using System.Globalization;

namespace Vivim.Storage.Backups.Log;

/// <summary>One file of a backup log.</summary>
/// <param name="Number">Rises with each new segment of the node, whatever its lane.</param>
/// <param name="Lane">The writer's name.</param>
public sealed record LogSegment(string Path, long Number, string Lane);

/// <summary>The folder of one node's backup log, beside that node's backups.</summary>
public sealed class LogFolder
{
    private const string Extension = ".log";
    private const int NumberDigits = 10;

    /// <summary>The digits of the genesis' hash in the name. Two chains can have the same id.</summary>
    private const int GenesisDigits = 8;

    /// <summary>Names the folder in a directory of backups.</summary>
    public LogFolder(string directory, string chainId, string genesisHash, string node)
    {
        Node = node;
        Path = System.IO.Path.Combine(directory, $"{chainId}-{node}{FormatSuffix(genesisHash)}");
    }

    /// <summary>The node that writes it.</summary>
    public string Node { get; }

    /// <summary>The folder, which need not exist.</summary>
    public string Path { get; }

    /// <summary>Lists the logs of all nodes of a backup's chain that lie beside that backup.</summary>
    public static List<LogFolder> ListBeside(BackupFolder backup)
    {
        var manifest = backup.Manifest;
        var prefix = $"{manifest.ChainId}-";
        var suffix = FormatSuffix(manifest.GenesisHash);
        return
        [
            .. Directory.GetDirectories(backup.Parent).Select(path => System.IO.Path.GetFileName(path))
                .Where(name => name.Length > prefix.Length + suffix.Length)
                .Where(name => name.StartsWith(prefix, StringComparison.Ordinal))
                .Where(name => name.EndsWith(suffix, StringComparison.Ordinal))
                .Select(name => name[prefix.Length..^suffix.Length])
                .Select(node => new LogFolder(backup.Parent, manifest.ChainId, manifest.GenesisHash, node)),
        ];
    }

    /// <summary>Lists the segments, oldest first.</summary>
    public List<LogSegment> ListSegments() => Directory.Exists(Path)
        ? [.. Directory.GetFiles(Path, $"*{Extension}").Select(TryParse).OfType<LogSegment>().OrderBy(one => one.Number)]
        : [];

    /// <summary>Sums the bytes of the segments from a number on.</summary>
    public long Measure(long from) => ListSegments().Where(segment => segment.Number >= from)
        .Sum(segment => new FileInfo(segment.Path) is { Exists: true } file ? file.Length : 0);

    internal string PathOf(long number, string lane) =>
        System.IO.Path.Combine(Path, $"{number.ToString($"D{NumberDigits}", CultureInfo.InvariantCulture)}-{lane}{Extension}");

    private static string FormatSuffix(string genesisHash) => $"-log-{string.Concat(genesisHash.Take(GenesisDigits))}";

    private static LogSegment? TryParse(string path) =>
        System.IO.Path.GetFileNameWithoutExtension(path).Split('-', 2) is [var digits, var lane]
        && long.TryParse(digits, NumberStyles.None, CultureInfo.InvariantCulture, out var number)
            ? new LogSegment(path, number, lane)
            : null;
}
