using Vivim.Protocol;

namespace Vivim.Cli.Output;

/// <summary>
/// A file that the user names for a result. It is new, and has its name when all of it is there; nothing is written over what is there,
/// such as a key.
/// </summary>
internal static class OutputFile
{
    private const UnixFileMode ForAllToRead =
        UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.GroupRead | UnixFileMode.OtherRead;

    /// <summary>Sees, before there is a result, that the name is free.</summary>
    /// <exception cref="CommandFailedException">FILE_EXISTS: something has that name.</exception>
    public static void RequireNew(FileInfo? file)
    {
        if (file is not null && (Path.Exists(file.FullName) || file.LinkTarget is not null)) throw Exists(file);
    }

    /// <exception cref="CommandFailedException">FILE_EXISTS: something has that name.</exception>
    /// <exception cref="IOException">It cannot be written.</exception>
    public static void Write(FileInfo file, ReadOnlySpan<byte> content)
    {
        RequireNew(file);
        DurableFile.Create(file.ToString(), content, ForAllToRead);
    }

    /// <summary>
    /// Fills a file under another name, and renames it at the end. After a failure, the next call finds the bytes so far.
    /// </summary>
    /// <param name="tag">Tells unfinished files of different contents apart.</param>
    /// <exception cref="CommandFailedException">FILE_EXISTS: something has that name.</exception>
    /// <exception cref="IOException">It cannot be written.</exception>
    public static async Task<T> ResumeAsync<T>(FileInfo file, string tag, Func<Stream, Task<T>> fill)
    {
        RequireNew(file);
        var unfinished = new FileInfo($"{file.FullName}.{tag}.partial");
        if (file.Directory is { Exists: false } folder)
        {
            throw new DirectoryNotFoundException($"{file} cannot be written: there is no folder {folder.FullName}");
        }

        if (unfinished.LinkTarget is not null) throw Exists(unfinished);
        var mode = unfinished.Exists ? FileMode.Open : FileMode.CreateNew;
        await using var bytes = OpenUnfinished(file, unfinished, mode);
        // Anybody can predict the name, and could have put a pipe there, or a second name of another file.
        if (mode == FileMode.Open && !RegularFile.IsOwn(bytes)) throw Exists(unfinished);
        try
        {
            var result = await fill(bytes);
            bytes.Flush(flushToDisk: true);
            File.Move(unfinished.FullName, file.FullName, overwrite: false);
            return result;
        }
        catch when (bytes.Length == 0)
        {
            File.Delete(unfinished.FullName);
            throw;
        }
    }

    private static FileStream OpenUnfinished(FileInfo file, FileInfo unfinished, FileMode mode)
    {
        try
        {
            return new FileStream(unfinished.FullName, mode, FileAccess.ReadWrite, FileShare.Delete, bufferSize: 0);
        }
        catch (Exception e) when (mode == FileMode.CreateNew && e is IOException or UnauthorizedAccessException)
        {
            // The system's words name a file that the user does not know.
            var cause = e.Message.Replace(unfinished.FullName, file.ToString(), StringComparison.Ordinal);
            throw new IOException($"{file} cannot be written: {cause}", e);
        }
    }

    private static CommandFailedException Exists(FileInfo file) =>
        new("FILE_EXISTS", $"the file {file} exists already, and nothing is written over it: name another file, or remove it first");
}
