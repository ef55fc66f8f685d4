using System.Data.Common;

namespace Vivim.Storage.Tables;

/// <summary>
/// Keeps the compiled statements of one SQLite connection, because compiling a short query costs more than running it.
/// The connection frees them when it closes. One thread uses it at a time.
/// </summary>
internal sealed class StatementCache
{
    /// <summary>More than any part has. Only texts that are built from data could exceed it.</summary>
    private const int Capacity = 256;

    private readonly Dictionary<string, DbCommand> idle = new(StringComparer.Ordinal);

    /// <summary>Takes a statement out, so that a nested use of the same text gets one of its own. Null if there is none.</summary>
    public DbCommand? Take(string text) => idle.Remove(text, out var command) ? command : null;

    /// <summary>Keeps a statement that has run to its end, or disposes it.</summary>
    public void Return(DbCommand command)
    {
        foreach (DbParameter parameter in command.Parameters) parameter.Value = null;
        if (idle.Count >= Capacity || !idle.TryAdd(command.CommandText, command)) command.Dispose();
    }
}
