namespace Vivim.Storage.Schemas;

/// <summary>A set of tables, defined by its numbered migrations.</summary>
/// <remarks>
/// Databases written by 0.1.0a and 0.1.0b record no version, so they have version 0, as empty ones do.
/// The first migration of their tables therefore creates everything with IF NOT EXISTS.
/// </remarks>
public sealed class Schema
{
    /// <summary>Defines a schema.</summary>
    /// <exception cref="ArgumentException">The migrations are not numbered 1, 2, 3 and so on.</exception>
    public Schema(params IReadOnlyList<Migration> migrations)
    {
        if (!migrations.Select(migration => migration.Version).SequenceEqual(Enumerable.Range(1, migrations.Count)))
            throw new ArgumentException("Migrations are numbered from 1, without gaps.", nameof(migrations));
        Migrations = migrations;
    }

    /// <summary>All migrations, oldest first.</summary>
    public IReadOnlyList<Migration> Migrations { get; }

    /// <summary>The newest version.</summary>
    public int Version => Migrations.Count;

    /// <summary>The oldest version whose programs can use the newest tables, because all later steps only add.</summary>
    internal int OldestCompatible => Migrations.LastOrDefault(migration => !migration.IsAdditive)?.Version ?? 1;

    /// <summary>Lists the migrations that a database still needs.</summary>
    /// <param name="version">The database's version.</param>
    /// <param name="database">Names the database in the error.</param>
    /// <exception cref="NewerSchemaException">This program does not know the version.</exception>
    internal List<Migration> ListPending(int version, string database) =>
        version <= Version ? [.. Migrations.Skip(version)] : throw new NewerSchemaException(database, version, Version);
}
