namespace Vivim.Storage.Sqlite;

/// <summary>A file does not hold what was written to it.</summary>
/// <param name="file">Its path.</param>
/// <param name="part">Which part of it is wrong, and how: a page, or a table with its height.</param>
public sealed class DataDamagedException(string file, string part, Exception? inner = null) : Exception($"{file} is damaged: {part}", inner)
{
    public string File { get; } = file;

    public string Part { get; } = part;
}
