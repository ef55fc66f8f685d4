namespace Vivim.Storage.Schemas;

/// <summary>One step of a <see cref="Schema"/>. Once released, its effect must never change.</summary>
/// <param name="Version">The schema's version after this step.</param>
/// <param name="Sql">The statements.</param>
public sealed record Migration(int Version, string Sql)
{
    /// <summary>The statements for PostgreSQL. Set them if the dialects differ.</summary>
    public string PostgresSql { get; init; } = Sql;

    /// <summary>
    /// Whether nodes of the former release can go on during and after this step. It may then only create tables, index
    /// these, and add columns that old inserts can leave out. Any other step of a cluster needs a full stop.
    /// </summary>
    public bool IsAdditive { get; init; } = Version == 1;
}
