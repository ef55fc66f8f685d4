namespace Vivim.Protocol;

/// <summary>A file that this process has open was deleted, replaced or emptied. The message names the file.</summary>
public sealed class FileLostException(string message) : IOException(message);

/// <summary>
/// Detects the loss of a file that this process has open for writing, such as a database. If the file is deleted or replaced, the process
/// would keep writing data that nobody can find again. The check inspects the path and never opens a database, because closing it would
/// release SQLite's locks. A check takes microseconds. Thread-safe.
/// </summary>
public sealed class HeldFile
{
    private readonly FileStatus? held;
    private readonly HeldFile? log;
    private readonly bool isLog;

    // A power failure may leave a log without its header. SQLite then starts the log afresh.
    private readonly bool beganWithHole;

    /// <summary>Remembers which file the path leads to now.</summary>
    /// <param name="path">The path of the file, which must exist and be open.</param>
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

    /// <summary>The file's absolute path.</summary>
    public string Path { get; }

    /// <summary>A SQLite database with its write-ahead log, which holds the newest commits.</summary>
    /// <param name="path">The database's path. A connection must stay open, because closing the last one deletes the log.</param>
    public static HeldFile OfDatabase(string path)
    {
        var target = File.ResolveLinkTarget(path, returnFinalTarget: true)?.FullName ?? path;
        return new HeldFile(path, new HeldFile(target + "-wal", log: null, isLog: true), isLog: false);
    }

    /// <summary>Describes how the file was lost, without its path. Returns null while the path still leads to the file.</summary>
    public string? Loss()
    {
        var name = System.IO.Path.GetFileName(Path);
        if (held is not { } before) return File.Exists(Path) ? log?.Loss() : $"{name} was deleted while the node runs";
        if (FileStatus.Of(Path) is not { } now) return $"{name} was deleted while the node runs";
        if (now.Identity != before.Identity) return $"{name} was replaced while the node runs";
        var isEmptied = isLog ? !beganWithHole && BeginsWithHole() : now.Length == 0 && before.Length > 0;
        return isEmptied ? $"{name} was emptied while the node runs" : log?.Loss();
    }

    /// <summary>Call this after a write, before reporting the write as durable.</summary>
    /// <exception cref="FileLostException">The path no longer leads to the file.</exception>
    public void Require()
    {
        if (Loss() is not { } loss) return;
        throw new FileLostException($"{loss} ({Path}): move it back if you can, and start the node again; it names what it lacks");
    }

    /// <summary>
    /// SQLite writes a new header when it empties a log.
    /// If another program empties the log, SQLite keeps writing at its old offset and leaves a hole.
    /// </summary>
    private bool BeginsWithHole()
    {
        using var file = RegularFile.Open(Path);
        return file.ReadByte() == 0;
    }
}
