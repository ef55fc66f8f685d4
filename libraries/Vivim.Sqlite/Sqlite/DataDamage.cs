using System.Collections.Concurrent;
using Microsoft.Data.Sqlite;

namespace Vivim.Storage.Sqlite;

/// <summary>
/// What this process has found damaged in its files, wherever it was read. It keeps one report of each file: the first.
/// </summary>
public static class DataDamage
{
    private static readonly ConcurrentDictionary<string, DataDamagedException> Reports = new(StringComparer.Ordinal);

    private static readonly ConcurrentDictionary<Action<DataDamagedException>, bool> Watchers = new();

    private static readonly ConcurrentDictionary<string, bool> Replaceable = new(StringComparer.Ordinal);

    /// <summary>Tells somebody of the first damage of each file that is found from now on, on a thread of its own.</summary>
    public static void Watch(Action<DataDamagedException> watcher) => Watchers[watcher] = true;

    /// <summary>Ends what <see cref="Watch"/> has begun.</summary>
    public static void Unwatch(Action<DataDamagedException> watcher) => Watchers.TryRemove(watcher, out _);

    /// <summary>The damaged files in a folder; not those in the folders below it.</summary>
    public static IReadOnlyList<DataDamagedException> In(string folder)
    {
        var real = WithoutLinks(folder);
        var found = Reports.Values.Where(report => WithoutLinks(Path.GetDirectoryName(report.File)!) == real);
        return [.. found.OrderBy(report => report.File, StringComparer.Ordinal)];
    }

    /// <summary>The damage that a failure comes from; null where it comes from something else.</summary>
    public static DataDamagedException? Of(Exception failure) => failure switch
    {
        DataDamagedException damage => damage,
        SqliteException { SqliteExtendedErrorCode: SqliteFileSystem.DamagedPage } => CheckedFiles.LastDamage,
        { InnerException: { } inner } => Of(inner),
        _ => null,
    };

    /// <summary>Keeps no report of a file, because its owner replaces it when a read fails.</summary>
    public static void Tolerate(string file) => Replaceable[WithoutLinks(file)] = true;

    /// <summary>Keeps a report, and tells others where it is the first of its file.</summary>
    /// <returns>To be thrown.</returns>
    internal static DataDamagedException Report(string file, string part)
    {
        var report = new DataDamagedException(Path.GetFullPath(file), part);
        if (Replaceable.ContainsKey(WithoutLinks(file))) return report;
        if (Reports.TryAdd(WithoutLinks(file), report)) ThreadPool.QueueUserWorkItem(_ => Tell(report));
        return report;
    }

    /// <summary>SQLite names a file by its real path, the node by the path in its settings.</summary>
    private static string WithoutLinks(string path)
    {
        var full = Path.TrimEndingDirectorySeparator(Path.GetFullPath(path));
        if (Path.GetDirectoryName(full) is not { } parent) return full;
        var target = Directory.Exists(full) ? new DirectoryInfo(full).LinkTarget : null;
        var resolved = Path.Combine(WithoutLinks(parent), target ?? Path.GetFileName(full));
        return target is null ? resolved : WithoutLinks(resolved);
    }

    private static void Tell(DataDamagedException report)
    {
        foreach (var watcher in Watchers.Keys) watcher(report);
    }
}
