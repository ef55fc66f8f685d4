namespace Vivim.Protocol;

/// <summary>Somebody has deleted, replaced or emptied a file that this process has open. The message names it.</summary>
public sealed class FileLostException(string message) : IOException(message);

/// <summary>
/// A file that this process has open and writes to, such as a database. Where somebody deletes or replaces it, the process goes on writing
/// to what nobody finds again. This looks at the path and opens no database: to close one would release the locks that SQLite holds on it.
/// A look takes microseconds. Thread-safe.
/// </summary>
public sealed class HeldFile
{
    private readonly FileStatus? held;
    private readonly HeldFile? log;
    private readonly bool isLog;

    // A power failure may leave a log without its header, and SQLite begins it anew.
    private readonly bool beganWithHole;

    /// <param name="path">Of the file, which is there and open.</param>
    public HeldFile(string path)
        : this(path, log: null, isLog: false)
    {
    }

    private HeldFile(string path, HeldFile? log, bool isLog)
    {
        Path = System.IO.Path.GetFullPath(path);
        held = OperatingSystem.IsLinux() ? FileStatus.Of(Path) : null;
        this.log = log;
        this.isLog = isLog;
        beganWithHole = isLog && held is not null && BeginsWithHole();
    }

    public string Path { get; }

    /// <summary>A SQLite database with its write-ahead log, which holds the newest commits.</summary>
    /// <param name="path">Of the database. A connection to it must stay open: the last one deletes the log.</param>
    public static HeldFile OfDatabase(string path)
    {
        var target = File.ResolveLinkTarget(path, returnFinalTarget: true)?.FullName ?? path;
        return new HeldFile(path, new HeldFile(target + "-wal", log: null, isLog: true), isLog: false);
    }

    /// <summary>What has become of the file, in a sentence without the path; null while the path leads to it.</summary>
    public string? Loss()
    {
        var name = System.IO.Path.GetFileName(Path);
        if (held is not { } before) return File.Exists(Path) ? log?.Loss() : $"{name} was deleted while the node runs";
        if (FileStatus.Of(Path) is not { } now) return $"{name} was deleted while the node runs";
        if (now.Identity != before.Identity) return $"{name} was replaced while the node runs";
        var isEmptied = isLog ? !beganWithHole && BeginsWithHole() : now.Length == 0 && before.Length > 0;
        return isEmptied ? $"{name} was emptied while the node runs" : log?.Loss();
    }

    /// <summary>To be called after a write, before anybody is told that it is durable.</summary>
    /// <exception cref="FileLostException">The path no longer leads to the file.</exception>
    public void Require()
    {
        if (Loss() is not { } loss) return;
        throw new FileLostException($"{loss} ({Path}): move it back if you can, and start the node again; it names what it lacks");
    }

    /// <summary>SQLite gives a log that it has emptied a new header. Where somebody else has, it writes on behind a hole.</summary>
    private bool BeginsWithHole()
    {
        using var file = RegularFile.Open(Path);
        return file.ReadByte() == 0;
    }
}
