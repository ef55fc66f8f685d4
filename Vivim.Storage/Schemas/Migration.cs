namespace Vivim.Storage.Schemas;

/// <summary>One step of a <see cref="Schema"/>. Once released, its statements must never change.</summary>
/// <param name="Version">The schema's version after this step.</param>
/// <param name="Sql">The statements.</param>
public sealed record Migration(int Version, string Sql)
{
    /// <summary>The statements for PostgreSQL. Set them if the dialects differ.</summary>
    public string PostgresSql { get; init; } = Sql;

    /// <summary>
    /// Whether opening a SQLite file skips this step and all later ones. Its store applies it when it first needs it, and until then an
    /// older release can still open the file.
    /// </summary>
    public bool IsDeferred { get; init; }
}
